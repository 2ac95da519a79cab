import { ApiError } from './errors.ts'
import { describeIssue } from './field-words.rules.ts'

/** The refusal of one field of a request body, which a form shows beside that field. */
export const invalidField = (path: string, message: string): ApiError =>
  new ApiError('invalid_request', message, { details: { issues: [{ in: 'body', path, message }] } })

type Issue = { in: string; path: string; message: string }

/** With the message that repeats the first issue, a refusal stays below 4 KiB. */
const MAX_ISSUE_BYTES = 2500

/** The refusal of values whose messages do not name their field, such as "enter at most 4094". */
export function invalidIssues(all: readonly Issue[]): ApiError {
  let bytes = 0
  const issues = all.filter((issue, index) => {
    bytes += new TextEncoder().encode(JSON.stringify(issue)).length
    return index === 0 || bytes <= MAX_ISSUE_BYTES
  })
  const { path = '', message = 'is not valid' } = issues[0] ?? {}
  return new ApiError('invalid_request', describeIssue(path, message), { details: { issues } })
}

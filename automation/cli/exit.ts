import { describeIssue } from '../../mgmt/src/core/api/field-words.rules.ts'
import { ApiFailure } from '../client/errors.ts'
import { lossesOf } from '../client/losses.ts'
import { isValues, UsageError } from '../commands/values.ts'
import { say } from './terminal.ts'

export const EXIT = { failed: 1, usage: 2, notFound: 3, denied: 4, conflict: 5, unavailable: 6, interrupted: 130 }

const CODES: [number, string[]][] = [
  [EXIT.usage, ['invalid_request', 'invalid_settings']],
  [EXIT.notFound, ['not_found']],
  [EXIT.denied, ['unauthenticated', 'second_factor_required', 'forbidden', 'setup_required', 'untrusted']],
  [EXIT.conflict, ['name_taken', 'illegal_state', 'in_use', 'etag_mismatch', 'locked', 'would_lose']],
  [EXIT.unavailable, ['unavailable', 'unreachable', 'connection_lost', 'rate_limited']],
]

function hintsFor({ code, message, details, requestId, afterLostResponse }: ApiFailure): string[] {
  const issues = [details.issues]
    .flat()
    .filter(isValues)
    .filter(issue => !message.includes(String(issue.message)))
  return [
    ...issues.map(issue => describeIssue(String(issue.path), String(issue.message))),
    ...(afterLostResponse ? ['The change may have been made. Check before you repeat it.'] : []),
    ...(code === 'unauthenticated' || code === 'untrusted'
      ? ['"lqx login HOST" stores a new token and certificate.']
      : []),
    ...(details.taskId ? [`Details: lqx task show ${details.taskId}`] : []),
    ...(code === 'internal' && requestId ? [`Request id: ${requestId}`] : []),
  ]
}

/** Prints an error, and sets the exit code unless an earlier error has. */
export function report(error: unknown, subject = 'lqx', lossFlag = 'accept-loss'): void {
  const refused = lossesOf(error)
  if (refused) {
    say(`${subject}: Nothing was changed, because this would lose data or protection:`)
    for (const line of refused.lines) say(`  ${line}`)
    const accepted = refused.isComplete ? refused.kinds.join() : refused.ticket
    say(`To accept this, add --${lossFlag} ${accepted}`)
  } else say(`${subject}: ${error instanceof Error ? error.message : error}`)
  if (error instanceof ApiFailure) {
    for (const hint of hintsFor(error)) say(`  ${hint}`)
    process.exitCode ||= CODES.find(([, codes]) => codes.includes(error.code))?.[0]
  }
  process.exitCode ||= error instanceof UsageError ? EXIT.usage : EXIT.failed
}

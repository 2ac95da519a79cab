import { STATUS_CODES } from 'node:http'
import { ERROR_STATUS } from '../../src/core/api/errors.ts'
import { headerReferences } from './headers.ts'
import { JSON_TYPE, type Response, type Schema } from './model.ts'

export interface Traits {
  isPublic: boolean
  changes: boolean
  hasInput: boolean
  hasBody: boolean
  namesResource: boolean
  takesIfMatch: boolean
  needsIfMatch: boolean
}

/** The errors that follow from the shape of an operation. Any other has the same body, and is its `default` response. */
const ERRORS: [status: number, name: string, applies: (traits: Traits) => boolean][] = [
  [400, 'BadRequest', ({ hasInput }) => hasInput],
  [401, 'Unauthorized', ({ isPublic }) => !isPublic],
  [403, 'Forbidden', ({ isPublic, changes }) => !isPublic || changes],
  [404, 'NotFound', ({ namesResource, hasBody }) => namesResource || hasBody],
  [409, 'Conflict', ({ changes }) => changes],
  [412, 'PreconditionFailed', ({ takesIfMatch }) => takesIfMatch],
  [413, 'ContentTooLarge', ({ hasBody }) => hasBody],
  [415, 'UnsupportedMediaType', ({ hasBody }) => hasBody],
  [423, 'Locked', ({ isPublic, changes, namesResource }) => !isPublic && changes && namesResource],
  [428, 'PreconditionRequired', ({ needsIfMatch }) => needsIfMatch],
  [503, 'Unavailable', ({ changes, namesResource }) => changes || namesResource],
]

const reference = (name: string): Response => ({ $ref: `#/components/responses/${name}` })

export const errorsOf = (traits: Traits): Record<string, Response> => ({
  ...Object.fromEntries(
    ERRORS.filter(([, , applies]) => applies(traits)).map(([status, name]) => [status, reference(name)]),
  ),
  default: reference('OtherError'),
})

/** `components.responses`. */
export function errorResponses(schema: Schema, lossDetails: Schema): Record<string, Response> {
  const content = { [JSON_TYPE]: { schema } }
  const listed = ERRORS.map(([status, name]) => {
    const codes = Object.entries(ERROR_STATUS).filter(([, each]) => each === status)
    const description = `${STATUS_CODES[status]}: ${codes.map(([code]) => `\`${code}\``).join(', ')}`
    const details = status === ERROR_STATUS.would_lose && { 'x-details': { would_lose: lossDetails } }
    return [name, { description, ...headerReferences(status === 503 ? ['Retry-After'] : []), content, ...details }]
  })
  return {
    ...Object.fromEntries(listed),
    OtherError: { description: 'Any other error', ...headerReferences(['Retry-After']), content },
  }
}

import { TaskAccepted } from '../../src/core/api/common.schema.ts'
import { acceptsIdempotencyKey } from '../../src/core/http/idempotency.ts'
import type { Route } from '../../src/testing/route-table.ts'
import type { Parameter } from './model.ts'

/** The response headers that matter to a client. */
export const RESPONSE_HEADERS = {
  ETag: 'Version of the resource; send it as `If-Match` to change or delete it',
  Location: 'Path of the resource, task or pending change that the request created',
  'Idempotency-Replayed': '`true` for the stored response to an earlier request with this key; it has no `ETag`',
  'Upload-Offset': 'Number of bytes that the upload has on disk',
  'Content-Disposition': 'Marks the response as a download, usually with a file name',
  'Accept-Ranges': '`bytes`: the download can be resumed with `Range`',
  'Content-Range': 'The part of the file in this response, and the size of the file',
  'Set-Cookie': 'Starts, renews or ends a session or a login',
  'Retry-After': 'Seconds to wait before the next attempt',
} as const

const header = (name: string, required: boolean, description: string): Parameter => ({
  name,
  in: 'header',
  required,
  description,
  schema: { type: 'string' },
})

/** The headers of an operation, as it declares them. `tests/repo/openapi-served.test.ts` compares real responses. */
export function headersOf({ options }: Route): { request: Parameter[]; response: string[] } {
  const { ifMatch, sets = [] } = options.config ?? {}
  const isIdempotent = acceptsIdempotencyKey(options)
  const startsTask = Object.values(options.schema?.response ?? {}).includes(TaskAccepted)
  const names: unknown[] = [...sets, startsTask && 'Location', isIdempotent && 'Idempotency-Replayed']
  return {
    request: [
      ifMatch === 'required' && header('If-Match', true, 'ETag of the version that was read, or `*` for any version'),
      ifMatch === 'optional' && header('If-Match', false, 'ETag of the version that was read; by default any version'),
      isIdempotent &&
        header('Idempotency-Key', false, 'Makes it safe to repeat the request within 24 hours; 1 to 128 characters'),
      sets.includes('Accept-Ranges') && header('Range', false, 'One range of bytes, for example `bytes=1024-`'),
    ].filter(each => each !== false),
    response: Object.keys(RESPONSE_HEADERS).filter(name => names.includes(name)),
  }
}

export const headerReferences = (names: readonly string[]) =>
  names.length > 0 && {
    headers: Object.fromEntries(names.map(name => [name, { $ref: `#/components/headers/${name}` }])),
  }

import type { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { decodeText } from '../../core/lib/decode-text.ts'
import { readUpTo } from '../../core/lib/read-up-to.ts'

const MAX_BYTES = 4 * 1024 * 1024
const MAX_MS = 30_000

/** A small text from a stream. Throws `unavailable` when the stream breaks off or takes too long. */
export async function readText(body: Readable): Promise<string> {
  const timer = setTimeout(() => body.destroy(new Error('reading the text timed out')), MAX_MS)
  const bytes = await readUpTo(body, MAX_BYTES)
    .catch(cause =>
      Promise.reject(new ApiError('unavailable', 'The server sent an incomplete checksum list.', { cause })),
    )
    .finally(() => clearTimeout(timer))
  if (bytes.length > MAX_BYTES) throw new ApiError('invalid_request', 'The checksum list is too large.')
  return decodeText(bytes)
}

import type { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { decodeText } from '../../core/lib/decode-text.ts'

const MAX_BYTES = 4 * 1024 * 1024
const MAX_MS = 30_000

/** A small text from a stream. Throws `unavailable` when the stream breaks off or takes too long. */
export async function readText(body: Readable): Promise<string> {
  const timer = setTimeout(() => body.destroy(new Error('reading the text timed out')), MAX_MS)
  const chunks: Buffer[] = []
  let length = 0
  try {
    for await (const chunk of body) {
      length += (chunk as Buffer).length
      if (length > MAX_BYTES) break
      chunks.push(chunk as Buffer)
    }
  } catch (cause) {
    throw new ApiError('unavailable', 'The server sent an incomplete checksum list.', { cause })
  } finally {
    clearTimeout(timer)
  }
  if (length > MAX_BYTES) throw new ApiError('invalid_request', 'The checksum list is too large.')
  return decodeText(Buffer.concat(chunks))
}

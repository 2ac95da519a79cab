import type { FastifyRequest } from 'fastify'
import { ApiError } from './errors.ts'

/** Entity tag from the store revision of the last change, or from a digest. */
export function etagOf(revision: number | string): string {
  return `"${revision}"`
}

/**
 * Removes what compressing proxies add to a tag: nginx and others mark it as weak, Apache appends the encoding. Our
 * tags identify settings, not bytes.
 */
const plain = (tag: string): string =>
  tag
    .trim()
    .replace(/^W\//, '')
    .replace(/[-;]+(gzip|br|zstd|deflate)"$/, '"')

/**
 * Makes sure that the client has seen the current config: `If-Match` absent is 428 (`precondition_required`), without
 * the current tag 412 (`etag_mismatch`). `*` matches any.
 */
export function requireIfMatch(request: Pick<FastifyRequest, 'headers'>, revision: number | string): void {
  const header = request.headers['if-match']
  if (header === undefined) {
    throw new ApiError(
      'precondition_required',
      'Send the ETag of the resource as If-Match, so that concurrent changes are not overwritten.',
    )
  }
  const tags = header.split(',').map(plain)
  if (tags.includes('*') || tags.includes(etagOf(revision))) return
  throw new ApiError('etag_mismatch', 'This resource was changed by someone else. Reload it and try again.', {
    details: { etag: etagOf(revision) },
  })
}

import { hash } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { inTurnsByKey } from '../lib/in-turn.ts'
import { ApiError } from './errors.ts'

/** Entity tag from the store revision of the last change, or from a digest. */
export function etagOf(revision: number | string): string {
  return `"${revision}"`
}

/** A revision for settings that have none in the store, or are read together with state. */
export const digestOf = (settings: unknown): string => hash('sha256', JSON.stringify(settings)).slice(0, 16)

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

const inTurn = inTurnsByKey()

/**
 * Makes a change for which `If-Match` is optional. With the header, it is refused like `requireIfMatch`, and waits for
 * other such changes of its path, so that only one of those with the same tag succeeds.
 */
export function honourIfMatch<T>(
  request: Pick<FastifyRequest, 'headers' | 'url'>,
  revision: () => number | string | Promise<number | string>,
  change: () => Promise<T>,
): Promise<T> {
  if (request.headers['if-match'] === undefined) return change()
  return inTurn(request.url.replace(/\?.*/s, ''), async () => {
    requireIfMatch(request, await revision())
    return await change()
  })
}

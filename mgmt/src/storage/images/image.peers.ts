import type { IncomingMessage } from 'node:http'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { ErrorBody } from '../../core/api/error-body.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'

/** The bytes of an image, and their SHA-256 after the last one. */
export interface ImageContent {
  body: Readable
  sha256(): string | undefined
}

/** The images of the other hosts of the cluster. */
export interface ImagePeers {
  hostName(hostId: string): string
  /** Rejects with `unavailable` when that host does not respond. */
  open(hostId: string, imageId: string, signal: AbortSignal): Promise<ImageContent>
}

const DIGEST = /^sha-256=:([A-Za-z0-9+/=]+):$/

/** The checksum that follows the content (RFC 9530). */
const digestOf = ({ trailers }: IncomingMessage): string | undefined => {
  const [, digest] = DIGEST.exec(trailers['repr-digest'] ?? '') ?? []
  return digest && Buffer.from(digest, 'base64').toString('hex')
}

export const digestField = (sha256: string): string => `sha-256=:${Buffer.from(sha256, 'hex').toString('base64')}:`

export const imagePeers = (peers: () => MemberPort): ImagePeers => ({
  hostName: hostId => peers().hostName(hostId),
  async open(hostId, imageId, signal) {
    const response = await peers().request(hostId, { path: `/api/v1/images/${imageId}/content`, signal })
    if (response.statusCode === 200) return { body: response, sha256: () => digestOf(response) }
    const { code, message } = ErrorBody.parse(JSON.parse(await text(response)))
    throw new ApiError(code, message)
  },
})

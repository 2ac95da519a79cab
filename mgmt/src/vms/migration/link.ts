import type { Duplex } from 'node:stream'
import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readLine } from '../../core/lib/read-line.ts'
import { PeerReply, type TargetMedia } from './compatibility.ts'

const REPLY_MS = 120_000

export function reply(stream: Duplex, media?: TargetMedia | undefined): void {
  stream.write(`${JSON.stringify({ media })}\n`)
}

export function replyError(stream: Duplex, error: unknown): void {
  const { code, message } =
    error instanceof ApiError ? error : new ApiError('internal', 'The request failed on the target host. See its log.')
  stream.write(`${JSON.stringify({ error: { code, message } })}\n`)
}

/** Reads the next reply on a connection. Throws the error that it contains. */
export async function readReply(stream: Duplex, signal?: AbortSignal): Promise<TargetMedia | undefined> {
  const { error, media } = PeerReply.parse(JSON.parse(await readLine(stream, signal)))
  if (error !== undefined) throw new ApiError(error.code, error.message)
  return media
}

/** Resolves with the connection when the target host has agreed. Throws its error. */
export async function request(
  peers: Pick<StreamPort, 'openStream'>,
  hostId: string,
  path: string,
  signal: AbortSignal,
  deadlineMs = REPLY_MS,
): Promise<{ stream: Duplex; media: TargetMedia | undefined }> {
  const stream = await peers.openStream(hostId, path, signal)
  try {
    const media = await readReply(stream, AbortSignal.any([signal, AbortSignal.timeout(deadlineMs)])).catch(cause => {
      if (cause instanceof ApiError) throw cause
      signal.throwIfAborted()
      throw new ApiError('unavailable', 'The target host did not respond. Try again.', { cause })
    })
    return { stream, media }
  } catch (error) {
    stream.destroy()
    throw error
  }
}

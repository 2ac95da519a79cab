import type { Duplex } from 'node:stream'
import { z } from 'zod'
import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError, ErrorBody } from '../../core/api/errors.ts'
import { readLine } from '../../core/lib/read-line.ts'
import type { MoveChannel } from '../vm.driver.ts'

/**
 * What the old host of a VM asks of the new one: to copy the images in its CD drives; of a running one, to prepare for it, to
 * let it continue, to delete its copy. The connection of `receive` stays open for as long as the move takes: without it,
 * the new host accepts no other.
 */
export type MoveRequest = 'images' | 'receive' | 'resume' | 'drop'

const REPLY_MS = 120_000

/** The images in the CD drives of a VM, as files of the new host, and its name in the hypervisor there. */
const Media = z.object({
  cdromPath: z.string().nullable(),
  driversPath: z.string().nullable(),
  name: z.string().optional(),
})
export type MovedMedia = z.infer<typeof Media>

const Reply = z.object({
  error: ErrorBody.pick({ code: true, message: true }).optional(),
  media: Media.optional(),
})

export const pathOf = (vmId: string, what: MoveRequest | MoveChannel): string => `/vms/${vmId}/${what}`

export const partsOf = (path: string): { vmId: string; what: string } => {
  const [, vmId = '', what = ''] = /^\/vms\/([0-9a-f-]{36})\/([a-z]+)$/.exec(path) ?? []
  return { vmId, what }
}

export function reply(stream: Duplex, media?: MovedMedia | undefined): void {
  stream.write(`${JSON.stringify({ media })}\n`)
}

export function replyError(stream: Duplex, error: unknown): void {
  const { code, message } =
    error instanceof ApiError ? error : new ApiError('internal', 'The other host could not do this. See its log.')
  stream.write(`${JSON.stringify({ error: { code, message } })}\n`)
}

/** Reads the next reply on a connection. Throws the error that it contains. */
export async function readReply(stream: Duplex, signal?: AbortSignal): Promise<MovedMedia | undefined> {
  const { error, media } = Reply.parse(JSON.parse(await readLine(stream, signal)))
  if (error !== undefined) throw new ApiError(error.code, error.message)
  return media
}

/** Resolves with the connection when the other host has agreed. Throws its error. */
export async function request(
  peers: Pick<StreamPort, 'openStream'>,
  hostId: string,
  path: string,
  signal: AbortSignal,
  deadlineMs = REPLY_MS,
): Promise<{ stream: Duplex; media: MovedMedia | undefined }> {
  const stream = await peers.openStream(hostId, path, signal)
  try {
    const media = await readReply(stream, AbortSignal.any([signal, AbortSignal.timeout(deadlineMs)])).catch(cause => {
      if (cause instanceof ApiError) throw cause
      signal.throwIfAborted()
      throw new ApiError('unavailable', 'The other host did not respond. Try again.', { cause })
    })
    return { stream, media }
  } catch (error) {
    stream.destroy()
    throw error
  }
}

import type { Duplex } from 'node:stream'
import { z } from 'zod'
import { ApiError } from '../../../core/api/errors.ts'
import { CHUNK_BYTES, type Frame, frameDecoder, frameEncoder } from './frames.ts'

/**
 * The source sends `offer`, and the target responds with `plan`. The changes follow, and for a comparison `wantHashes`,
 * to which the target responds with `hashes`. If its plan offers that, `wantWindows` asks beforehand where it has data at
 * all. It confirms `end` with `committed`, or sends `refusal` at any time.
 */

export const Offer = z.object({
  checkpoint: z.string(),
  base: z.string().nullable(),
  disks: z.array(z.object({ name: z.string(), sizeBytes: z.int(), isTracked: z.boolean() })),
})
export type Offer = z.infer<typeof Offer>

/** The previous release reads `listsWindows`. */
export const Plan = z.object({ compared: z.array(z.string()), listsWindows: z.literal(true) })

export const Refusal = z.object({
  code: z
    .enum(['no_space', 'in_use', 'illegal_state', 'offset_mismatch', 'verification_failed', 'unavailable'])
    .catch('unavailable'),
  message: z.string().transform(text => text.slice(0, 500)),
})

/** While a source waits, it has to keep the blocks that its guest overwrites. */
const SILENCE_MS = 120_000
const FAREWELL_MS = 5_000

/** Frames in both directions. The stream is destroyed by `signal`, and when nothing has passed for a while. */
export function openChannel(stream: Duplex, signal: AbortSignal, peer: 'source' | 'target') {
  const encode = frameEncoder()
  const chunks: AsyncIterator<Buffer> = stream[Symbol.asyncIterator]()
  let problem = `The connection to the ${peer} was lost.`
  const lost = () => new ApiError('unavailable', problem)
  const close = () => void stream.destroy()
  const silence = setTimeout(() => {
    problem = `The ${peer} has not responded for ${SILENCE_MS / 1000} seconds.`
    close()
  }, SILENCE_MS)
  stream.on('error', close)
  signal.addEventListener('abort', close)
  if (signal.aborted) close()

  const more = async () => {
    const next = await chunks.next().catch(() => undefined)
    if (next === undefined || next.done) throw lost()
    silence.refresh()
    return next.value
  }
  const write = (frame: Frame) =>
    new Promise<void>((resolve, reject) => {
      const fail = () => reject(lost())
      stream.once('close', fail).write(encode(frame), error => {
        stream.off('close', fail)
        if (error) return fail()
        silence.refresh()
        resolve()
      })
    })

  return {
    read: frameDecoder(more, CHUNK_BYTES),
    write,
    close,
    /** Sends a last frame, and waits for the peer to hang up: closing with unread input could discard the frame. */
    async finish(frame: Frame): Promise<void> {
      using _deadline = setTimeout(close, FAREWELL_MS)
      const drain = async () => {
        for (;;) await more()
      }
      await Promise.allSettled([write(frame), drain()])
    },
    [Symbol.dispose]() {
      clearTimeout(silence)
      signal.removeEventListener('abort', close)
      close()
    },
  }
}

export type Channel = ReturnType<typeof openChannel>

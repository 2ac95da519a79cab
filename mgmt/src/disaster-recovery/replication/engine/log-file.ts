import { open } from 'node:fs/promises'
import { z } from 'zod'
import { ApiError } from '../../../core/api/errors.ts'
import { unlessMissing } from '../../../system/files/files.ts'
import type { ReplicaDisk } from './engine.driver.ts'
import {
  ascendingRanges,
  damaged,
  FRAME,
  type Frame,
  frameDecoder,
  frameEncoder,
  frameOf,
  isDamage,
  jsonFrame,
  jsonIn,
} from './frames.ts'

/** A log has the frames `heading`, perhaps `note`, the changes as they were received, and `end`. So has its undo log. */

const MAX_NOTE_BYTES = 8 * 1024 ** 2
const BUFFER_BYTES = 256 * 1024
/** A single sync at the end of a large log would outlast the source's patience. */
const SYNC_BYTES = 64 * 1024 ** 2

const Commit = z.object({
  checkpoint: z.string(),
  capturedAt: z.string(),
  disks: z.array(z.object({ name: z.string(), volumeId: z.string(), sizeBytes: z.int() })),
  keyVolumeId: z.string().optional(),
})

export const Heading = z.object({
  /** Counts the commits of a replica from 1. */
  sequence: z.int(),
  hasNote: z.boolean(),
  commit: Commit,
  /** It gets an undo log when it is applied. */
  isUndoable: z.boolean().optional(),
  /** In an undo log: the commit that it leads back to, whose note it has. */
  before: Commit.optional(),
})
export type Heading = z.infer<typeof Heading>

export const unlessDamaged = <T>(work: Promise<T>) =>
  work.catch(error => (isDamage(error) ? undefined : Promise.reject(error)))

export function openingFrames({ sequence, commit, isUndoable, before }: Heading, note: string | undefined): Frame[] {
  const first = jsonFrame(FRAME.heading, { sequence, commit, isUndoable, before, hasNote: note !== undefined })
  if (note === undefined) return [first]
  const payload = Buffer.from(note)
  if (payload.length > MAX_NOTE_BYTES) throw new ApiError('too_large', 'The settings of the VM are too large.')
  return [first, frameOf(FRAME.note, { payload })]
}

/** `admit` is asked before the file grows to a size. */
export async function createLog(path: string, admit: (sizeBytes: number) => Promise<void>) {
  const file = await open(path, 'w', 0o600)
  const encode = frameEncoder()
  const buffered: Buffer[] = []
  let [sizeBytes, writtenBytes, syncedBytes] = [0, 0, 0]
  return {
    sizeBytes: () => sizeBytes,
    /** The file is durable after `end`. */
    async append(frame: Frame): Promise<void> {
      const [bytes, isLast] = [encode(frame), frame.type === FRAME.end]
      buffered.push(bytes)
      sizeBytes += bytes.length
      if (!isLast && sizeBytes - writtenBytes < BUFFER_BYTES) return
      await admit(sizeBytes)
      await file.appendFile(Buffer.concat(buffered.splice(0)))
      writtenBytes = sizeBytes
      if (!isLast && sizeBytes - syncedBytes < SYNC_BYTES) return
      await file.datasync()
      syncedBytes = sizeBytes
    },
    [Symbol.asyncDispose]: () => file.close(),
  }
}

type OnChange = (disk: ReplicaDisk, change: Frame, heading: Heading) => Promise<void> | void

/** Reads the changes only for `onChange`. Throws `verification_failed`. */
export async function parseLog(more: () => Promise<Buffer>, onChange?: OnChange) {
  const next = frameDecoder(more, MAX_NOTE_BYTES)
  const heading = jsonIn(await next(), FRAME.heading, Heading)
  const note = heading.hasNote ? (await next()).payload.toString() : undefined
  if (onChange !== undefined) {
    const diskOf = ascendingRanges(heading.commit.disks)
    for (let frame = await next(); frame.type !== FRAME.end; frame = await next())
      await onChange(diskOf(frame), frame, heading)
  }
  return { heading, note }
}

export async function readLog(path: string, onChange?: OnChange): ReturnType<typeof parseLog> {
  await using file = await unlessMissing(open(path))
  if (file === undefined) throw damaged('a log is missing')
  const buffer = Buffer.allocUnsafe(BUFFER_BYTES)
  const more = async () => {
    const { bytesRead } = await file.read(buffer)
    if (bytesRead === 0) throw damaged('a log is truncated')
    return buffer.subarray(0, bytesRead)
  }
  return await parseLog(more, onChange)
}

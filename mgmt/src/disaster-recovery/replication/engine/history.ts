import { rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import * as files from '../../../system/files/files.ts'
import type { Commit } from './engine.driver.ts'
import { FRAME, type Frame, frameOf } from './frames.ts'
import { createLog, type Heading, openingFrames, readLog, unlessDamaged } from './log-file.ts'

const UNFINISHED = 'unfinished'
/** Each file takes whole blocks. */
const FILE_BLOCK_BYTES = 4096

/**
 * What is known of an undo log. Its file is named after these numbers, so that a day of them loads with one listing.
 * - `sequence`, `changedBytes`: of the log that it undoes.
 * - `pointMs`: the time of the commit that it leads back to.
 * - `savedMs`: when it was written. The source has no say in that.
 * - `hasNote`, `dropsVolumes`: 1 if that commit had another note, or volumes that the next one lacks.
 */
const FIELDS = ['sequence', 'pointMs', 'savedMs', 'changedBytes', 'sizeBytes', 'hasNote', 'dropsVolumes'] as const
export type Undo = Record<(typeof FIELDS)[number], number>

const nameOf = (undo: Undo) => FIELDS.map(field => undo[field]).join('_')

function parseName(name: string): Undo[] {
  const numbers = name.split('_').map(Number)
  if (numbers.length !== FIELDS.length || !numbers.every(Number.isSafeInteger)) return []
  return [Object.fromEntries(FIELDS.map((field, at) => [field, numbers[at]])) as Undo]
}

export const timeOf = ({ capturedAt }: Commit): number => Date.parse(capturedAt) || 0

export const volumesOf = ({ disks, keyVolumeId }: Commit): string[] => [
  ...disks.map(({ volumeId }) => volumeId),
  ...(keyVolumeId === undefined ? [] : [keyVolumeId]),
]

/** The undo logs of a replica. Each has what its log has overwritten, and is durable before that happens. */
export class History {
  private readonly directory: string
  /** In the order of their sequence numbers. */
  logs: Undo[] = []
  /** The volumes of the commits that `dropsVolumes`, by the sequence number of their undo log. */
  private readonly formerVolumes = new Map<number, string[]>()

  constructor(directory: string) {
    this.directory = directory
  }

  async load(): Promise<void> {
    await files.remove(join(this.directory, UNFINISHED))
    this.logs = (await files.listNames(this.directory)).flatMap(parseName).sort((a, b) => a.sequence - b.sequence)
    // A process may have been killed just after a rename.
    if (this.logs.length > 0) await files.sync(this.directory)
    for (const undo of this.logs.filter(({ dropsVolumes }) => dropsVolumes)) {
      const before = (await unlessDamaged(readLog(this.pathOf(undo))))?.heading.before
      this.formerVolumes.set(undo.sequence, before ? volumesOf(before) : [])
    }
  }

  get lastSequence(): number {
    return this.logs.at(-1)?.sequence ?? 0
  }

  /** The newest sequence number that lacks its undo log, among the others or between them and `applied`; else 0. */
  lastMissing(applied: number): number {
    if (this.logs.length > 0 && this.lastSequence < applied) return applied
    const after = this.logs.findLast(({ sequence }, at) => sequence - 1 > (this.logs[at - 1]?.sequence ?? applied))
    return after ? after.sequence - 1 : 0
  }

  get sizeBytes(): number {
    return this.logs.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  }

  /** The volumes of the commits before `sequence`, unless that commit has them too. */
  volumesBefore(sequence: number): string[] {
    return [...this.formerVolumes].flatMap(([each, volumeIds]) => (each <= sequence ? volumeIds : []))
  }

  /** Those that lead back to the commit `sequence`, oldest first. */
  after(sequence: number): Undo[] {
    return this.logs.filter(undo => undo.sequence > sequence)
  }

  pathOf(undo: Undo): string {
    return join(this.directory, nameOf(undo))
  }

  /** `note` is that of `before`, if the log replaces it. */
  async add(
    log: Heading & { changedBytes: number },
    { before, note }: { before: Commit; note: string | undefined },
    fill: (append: (change: Frame) => Promise<void>) => Promise<void>,
  ): Promise<void> {
    if (this.logs.length === 0) {
      await files.makeDirectory(this.directory, 0o700)
      await files.sync(dirname(this.directory))
    }
    const { sequence, changedBytes, commit } = log
    const path = join(this.directory, UNFINISHED)
    try {
      await using file = await createLog(path, async () => {})
      for (const frame of openingFrames({ ...log, before }, note)) await file.append(frame)
      await fill(file.append)
      await file.append(frameOf(FRAME.end))
      const undo = {
        sequence,
        pointMs: timeOf(before),
        savedMs: Date.now(),
        changedBytes,
        sizeBytes: Math.ceil(file.sizeBytes() / FILE_BLOCK_BYTES) * FILE_BLOCK_BYTES,
        hasNote: Number(note !== undefined),
        dropsVolumes: Number(volumesOf(before).some(id => !volumesOf(commit).includes(id))),
      }
      await rename(path, this.pathOf(undo))
      this.logs.push(undo)
      if (undo.dropsVolumes) this.formerVolumes.set(sequence, volumesOf(before))
    } catch (error) {
      await files.remove(path)
      throw error
    }
    await files.sync(this.directory)
  }

  /** Oldest first, so that a crash leaves no gap. */
  async dropUpTo(sequence: number): Promise<void> {
    for (let undo = this.logs[0]; undo !== undefined && undo.sequence <= sequence; undo = this.logs[0]) {
      this.logs.shift()
      await this.delete(undo)
    }
  }

  /** Newest first, so that the remaining ones still lead to the commit `sequence`. */
  async dropAfter(sequence: number): Promise<void> {
    for (const undo of this.after(sequence).reverse()) {
      await this.delete(undo)
      this.logs.pop()
    }
    await files.sync(this.directory)
  }

  private async delete(undo: Undo): Promise<void> {
    this.formerVolumes.delete(undo.sequence)
    await files.removeTree(this.pathOf(undo))
  }
}

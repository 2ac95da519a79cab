import { rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { inTurns } from '../../../core/lib/in-turn.ts'
import * as files from '../../../system/files/files.ts'
import type { Commit, Point, PointList } from './engine.driver.ts'
import { damaged, frameEncoder, isDamage } from './frames.ts'
import { History, timeOf, volumesOf } from './history.ts'
import { type Heading, openingFrames, readLog, unlessDamaged } from './log-file.ts'
import { Need } from './room.ts'

/** A log that is being received. Renaming it to `SEQUENCE.log` is the commit. */
const INCOMING = 'incoming'
/** The heading and the note of the last log that is completely in the volumes. */
const APPLIED = 'applied'
/** The sequence number of the last log without an undo log of which anything may be in the volumes. */
const BEGUN = 'begun'
const SEALED = 'sealed'
const UNDO = 'undo'

export interface QueuedLog extends Heading {
  sizeBytes: number
  changedBytes: number
  need: Need
}

const logName = ({ sequence }: Pick<Heading, 'sequence'>) => `${sequence}.log`

/** A log that is damaged after its heading is left to `apply`, which reports it. */
async function readQueued(path: string): Promise<QueuedLog | undefined> {
  const heading = (await unlessDamaged(readLog(path)))?.heading
  if (heading === undefined) return undefined
  const log = { ...heading, sizeBytes: (await files.measure(path))?.sizeBytes ?? 0, changedBytes: 0, need: new Need() }
  await unlessDamaged(
    readLog(path, ({ volumeId }, change) => {
      log.changedBytes += change.length
      log.need.addWorstCase(volumeId, change, log.isUndoable === true)
    }),
  )
  return log
}

/**
 * The commits of one replica, in a directory: the applied one, the queued ones after it, and the earlier ones to which
 * undo logs lead back. It never touches the volumes. Undo logs after the newest commit say that these are ahead of it.
 */
export class Commits {
  readonly directory: string
  readonly history: History
  applied: Heading | undefined
  queue: QueuedLog[] = []
  begun = 0
  isSealed = false
  private readonly changing = inTurns()

  constructor(directory: string) {
    this.directory = directory
    this.history = new History(this.path(UNDO))
  }

  async load(): Promise<void> {
    const { history } = this
    await files.remove(this.incomingPath)
    this.isSealed = (await files.measure(this.path(SEALED))) !== undefined
    this.begun = Number((await files.readText(this.path(BEGUN))) ?? 0)
    this.applied = (await unlessDamaged(readLog(this.path(APPLIED))))?.heading
    for (let sequence = this.lastSequence + 1; ; sequence++) {
      const log = await readQueued(this.pathOf({ sequence }))
      if (log?.sequence !== sequence) break
      this.queue.push(log)
    }
    await history.load()
    // What a lost undo log has covered can no longer be taken back.
    const lost = history.lastMissing(this.applied?.sequence ?? 1)
    if (lost > this.begun) await this.beginWithoutUndo(lost)
    await history.dropUpTo(this.begun)
    await this.discardFrom(this.lastSequence + 1)
  }

  get newest(): Heading | undefined {
    return this.queue.at(-1) ?? this.applied
  }

  get lastSequence(): number {
    return this.newest?.sequence ?? 0
  }

  get isAhead(): boolean {
    return this.history.lastSequence > this.lastSequence
  }

  get incomingPath(): string {
    return this.path(INCOMING)
  }

  pathOf(log: Pick<Heading, 'sequence'>): string {
    return this.path(logName(log))
  }

  /** Those of all commits. */
  volumeIds(): string[] {
    const current = [this.applied, ...this.queue].flatMap(log => (log ? volumesOf(log.commit) : []))
    return [...new Set([...current, ...this.history.volumesBefore(this.lastSequence)])]
  }

  /** The commits that the volumes can be brought to, oldest first. */
  points(): (PointList['items'][number] & { sequence: number })[] {
    const { history, applied, queue } = this
    const points = history.logs.map(({ sequence, pointMs }, at) => ({
      sequence: sequence - 1,
      timeMs: pointMs,
      changedBytes: history.logs[at - 1]?.changedBytes ?? 0,
    }))
    for (const log of applied ? [applied, ...queue] : queue) {
      const { sequence, commit } = log
      if (sequence < Math.max(this.begun, history.lastSequence)) continue
      const { changedBytes = 0 } = queue.find(each => each === log) ?? history.logs.at(-1) ?? {}
      points.push({ sequence, timeMs: timeOf(commit), changedBytes })
    }
    return points.filter(({ sequence }) => sequence <= this.lastSequence)
  }

  /** The last one at or before a time. */
  async pointAt(timeMs: number): Promise<(Point & { sequence: number }) | undefined> {
    const sequence = this.points().findLast(point => point.timeMs <= timeMs)?.sequence
    if (sequence === undefined) return undefined
    const [next] = this.history.after(sequence)
    const commit =
      [this.applied, ...this.queue].find(log => log?.sequence === sequence)?.commit ??
      (next && (await readLog(this.history.pathOf(next))).heading.before)
    if (commit === undefined) throw damaged('a log is missing')
    return { sequence, commit, note: await this.noteAt(sequence), isNewest: sequence === this.lastSequence }
  }

  noteAt(sequence?: number): Promise<string | undefined> {
    return this.changing(async () => {
      const wanted = sequence ?? this.lastSequence
      const appliedSequence = this.applied?.sequence ?? 0
      const undo = this.history.after(wanted).find(each => each.hasNote && each.sequence <= appliedSequence)
      if (undo !== undefined) return (await readLog(this.history.pathOf(undo))).note
      const log = this.queue.findLast(each => each.hasNote && each.sequence <= wanted)
      if (log === undefined && this.applied === undefined) return undefined
      try {
        return (await readLog(log ? this.pathOf(log) : this.path(APPLIED))).note
      } catch (error) {
        if (isDamage(error)) await (log ? this.discardFrom(log.sequence) : this.forget())
        throw error
      }
    })
  }

  /** Commits the incoming log, if `base` is still the newest commit. */
  add(base: Commit | null, log: QueuedLog): Promise<void> {
    return this.changing(async () => {
      if ((this.newest?.commit ?? null) !== base) throw damaged('an earlier log had to be discarded')
      await rename(this.incomingPath, this.pathOf(log))
      await files.sync(this.directory)
      this.queue.push(log)
    })
  }

  /** Before logs up to this one are written without undo logs. The commits before it are lost. */
  async beginWithoutUndo(sequence: number): Promise<void> {
    await files.replaceFile(this.path(BEGUN), String(sequence))
    this.begun = sequence
    await this.history.dropUpTo(sequence)
  }

  /** A later commit than the applied one must be in the volumes. An earlier one discards all after it, in one step. */
  async setApplied({ sequence, commit }: Pick<Heading, 'sequence' | 'commit'>): Promise<void> {
    const note = await this.noteAt(sequence)
    const heading = { sequence, commit, hasNote: note !== undefined }
    await this.changing(async () => {
      const isEarlier = sequence < (this.applied?.sequence ?? 0)
      await files.replaceFile(
        this.path(APPLIED),
        Buffer.concat(openingFrames(heading, note).map(frameEncoder())),
        0o600,
      )
      this.applied = heading
      this.queue = isEarlier ? [] : this.queue.filter(log => log.sequence > sequence)
      await this.deleteUnqueued()
    })
  }

  /** Discards the queued logs from this one on; with 0, all commits. */
  discard(sequence: number): Promise<void> {
    return this.changing(() => this.discardFrom(sequence))
  }

  async setSealed(isSealed: boolean): Promise<void> {
    await this.makeDirectory()
    await (isSealed ? files.replaceFile(this.path(SEALED), '') : files.remove(this.path(SEALED)))
    this.isSealed = isSealed
  }

  async makeDirectory(): Promise<void> {
    await files.makeDirectory(this.directory, 0o700)
    await files.sync(dirname(this.directory))
  }

  private path(name: string): string {
    return join(this.directory, name)
  }

  /** If a part of these logs may be in the volumes, and cannot be taken back, no commit is left. */
  private async discardFrom(sequence: number): Promise<void> {
    if (sequence <= Math.max(1, this.begun)) return await this.forget()
    this.queue = this.queue.filter(log => log.sequence < sequence)
    await this.deleteUnqueued()
  }

  /** What says that the volumes have changed goes last, so that a crash leaves nothing that looks complete. */
  private async forget(): Promise<void> {
    this.applied = undefined
    this.queue = []
    await files.remove(this.path(APPLIED))
    await this.deleteUnqueued()
    await this.history.dropUpTo(Number.POSITIVE_INFINITY)
    await files.remove(this.path(BEGUN))
    this.begun = 0
  }

  private async deleteUnqueued(): Promise<void> {
    const queued = new Set(this.queue.map(logName))
    const names = await files.listNames(this.directory)
    for (const name of names) if (name.endsWith('.log') && !queued.has(name)) await files.removeTree(this.path(name))
    // Also for a commit whose process was killed just after the rename.
    if (names.length > 0) await files.sync(this.directory)
  }
}

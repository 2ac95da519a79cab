import { rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { ApiError } from '../../../core/api/errors.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { usableBytesIn } from '../../../storage/storage.rules.ts'
import * as files from '../../../system/files/files.ts'
import type { DiskAccess } from './disks.ts'
import type { Commit, ReceiveRequest, ReplicaState, ReplicationEngine } from './engine.driver.ts'
import { damaged, dataIn, FRAME, type Frame, frameEncoder, frameOf, isDamage } from './frames.ts'
import { createLog, Heading, openingFrames, readLog } from './log-file.ts'
import { withVolumes } from './volumes.ts'

/** A log that is being received. Renaming it to `SEQUENCE.log` is the commit. */
const INCOMING = 'incoming'
/** The heading and the note of the last log that is completely in the volumes. */
const APPLIED = 'applied'
/** The sequence number of the last log of which anything may be in the volumes. */
const BEGUN = 'begun'
const SEALED = 'sealed'

const BATCH = { logs: 20, bytes: 64 * 1024 ** 2 }

const logName = ({ sequence }: Pick<Heading, 'sequence'>) => `${sequence}.log`

const hasVolume = ({ commit }: Heading, volumeId: string) => commit.disks.some(disk => disk.volumeId === volumeId)

const unlessDamaged = <T>(work: Promise<T>) =>
  work.catch(error => (isDamage(error) ? undefined : Promise.reject(error)))

export const noSpaceForLogs = () =>
  new ApiError(
    'no_space',
    "The local storage of the replica's host is too full to hold the changes. Free up space there.",
  )

/** The logs of one replica, in a directory. One `commit` and one `apply` can run at the same time. */
export class Replica {
  private readonly directory: string
  private readonly access: DiskAccess
  private readonly changing = inTurns()
  private readonly applying = inTurns()
  private applied: Heading | undefined
  private queue: (Heading & { sizeBytes: number })[] = []
  private isSealed = false

  private constructor(directory: string, access: DiskAccess) {
    this.directory = directory
    this.access = access
  }

  static async load(directory: string, access: DiskAccess): Promise<Replica> {
    const replica = new Replica(directory, access)
    await files.remove(replica.path(INCOMING))
    replica.isSealed = (await files.measure(replica.path(SEALED))) !== undefined
    replica.applied = (await unlessDamaged(readLog(replica.path(APPLIED))))?.heading
    for (let sequence = replica.lastSequence + 1; ; sequence++) {
      const path = replica.path(logName({ sequence }))
      const log = await unlessDamaged(readLog(path))
      if (log?.heading.sequence !== sequence) break
      replica.queue.push({ ...log.heading, sizeBytes: (await files.measure(path))?.sizeBytes ?? 0 })
    }
    await replica.discardFrom(replica.lastSequence + 1)
    return replica
  }

  state(): ReplicaState {
    const { queue, applied, isSealed } = this
    const queuedBytes = queue.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    const isApplyDue = queue.length >= BATCH.logs || queuedBytes >= BATCH.bytes
    return {
      commit: (queue.at(-1) ?? applied)?.commit ?? null,
      queuedLogs: queue.length,
      queuedBytes,
      isApplyDue,
      isSealed,
    }
  }

  /** Whether any commit that is still stored has this volume. */
  uses(volumeId: string): boolean {
    return [this.applied, ...this.queue].some(log => log !== undefined && hasVolume(log, volumeId))
  }

  note(): Promise<string | undefined> {
    return this.changing(() => this.noteAfter(this.queue))
  }

  /** Adds the log that `fill` writes, if `base` is still the newest commit by then. */
  async commit<T>(
    base: Commit | null,
    request: ReceiveRequest,
    fill: (append: (change: Frame) => Promise<void>) => Promise<T>,
  ): Promise<T> {
    const { note, maxQueuedBytes = Number.POSITIVE_INFINITY } = request
    const heading = Heading.parse({ sequence: this.lastSequence + 1, hasNote: note !== undefined, commit: request })
    const admit = async (sizeBytes: number) => {
      const queuedBytes = this.state().queuedBytes + sizeBytes
      // Logs leave as much space as they take: the volumes may be here too, and grow before the logs are deleted.
      if (usableBytesIn(await files.spaceOf(this.directory)) < queuedBytes) throw noSpaceForLogs()
      if (queuedBytes > maxQueuedBytes)
        throw new ApiError('no_space', 'The queued changes exceed the space that this replica may use.')
    }
    if (base === null) await this.makeDirectory()
    try {
      await using log = await createLog(this.path(INCOMING), admit)
      for (const frame of openingFrames(heading, note)) await log.append(frame)
      const result = await fill(log.append)
      await log.append(frameOf(FRAME.end))
      await this.changing(async () => {
        if (this.state().commit !== base) throw damaged('an earlier log had to be discarded')
        await rename(this.path(INCOMING), this.path(logName(heading)))
        await files.sync(this.directory)
        this.queue.push({ ...heading, sizeBytes: log.sizeBytes() })
      })
      return result
    } catch (error) {
      await files.remove(this.path(INCOMING))
      throw error
    }
  }

  /** Logs only overwrite ranges, so after an interruption they are all written again. */
  apply(signal: AbortSignal): ReturnType<ReplicationEngine['apply']> {
    return this.applying(async () => {
      const logs = [...this.queue]
      for (const log of logs) await this.verify(log, signal)
      const [last, note] = [logs.at(-1), await this.changing(() => this.noteAfter(logs))]
      if (last === undefined) return { commit: this.applied?.commit ?? null, note }
      await files.replaceFile(this.path(BEGUN), String(last.sequence))
      // A sealed replica is about to be a running VM, for which the reserve is kept.
      await withVolumes(this.access, { signal, mayUseReserve: this.isSealed }, async volumes => {
        for (const log of logs) {
          await readLog(this.path(logName(log)), async (disk, change) => {
            if (hasVolume(last, disk.volumeId)) await volumes.write(disk, change, dataIn(change))
          })
          await volumes.settle()
        }
      })
      await this.changing(async () => {
        await files.replaceFile(this.path(APPLIED), Buffer.concat(openingFrames(last, note).map(frameEncoder())), 0o600)
        this.applied = last
        this.queue.splice(0, logs.length)
        await this.deleteUnqueued()
      })
      return { commit: last.commit, note }
    })
  }

  async setSealed(isSealed: boolean): Promise<void> {
    await this.makeDirectory()
    await (isSealed ? files.replaceFile(this.path(SEALED), '') : files.remove(this.path(SEALED)))
    this.isSealed = isSealed
  }

  remove(): Promise<void> {
    return this.applying(async () => {
      await this.changing(() => this.forget())
      await files.removeTree(this.directory)
      this.isSealed = false
    })
  }

  private get lastSequence(): number {
    return (this.queue.at(-1) ?? this.applied)?.sequence ?? 0
  }

  private path(name: string): string {
    return join(this.directory, name)
  }

  private async makeDirectory(): Promise<void> {
    await files.makeDirectory(this.directory, 0o700)
    await files.sync(dirname(this.directory))
  }

  private async noteAfter(logs: Heading[]): Promise<string | undefined> {
    const log = logs.findLast(({ hasNote }) => hasNote)
    if (log === undefined && this.applied === undefined) return undefined
    try {
      return (await readLog(this.path(log ? logName(log) : APPLIED))).note
    } catch (error) {
      if (isDamage(error)) await (log ? this.discardFrom(log.sequence) : this.forget())
      throw error
    }
  }

  /** Before the first write, while the volumes can still stay at an earlier commit. */
  private async verify(log: Heading, signal: AbortSignal): Promise<void> {
    try {
      await readLog(this.path(logName(log)), () => signal.throwIfAborted())
    } catch (error) {
      if (isDamage(error)) await this.changing(() => this.discardFrom(log.sequence))
      throw error
    }
  }

  /** If a part of these logs may be in the volumes, no commit is left. */
  private async discardFrom(sequence: number): Promise<void> {
    const isUntouched = Number((await files.readText(this.path(BEGUN))) ?? 0) < sequence
    if (!isUntouched) return await this.forget()
    this.queue = this.queue.filter(log => log.sequence < sequence)
    await this.deleteUnqueued()
  }

  /** `BEGUN` goes last, so that a crash leaves nothing that looks complete. */
  private async forget(): Promise<void> {
    this.applied = undefined
    this.queue = []
    await files.remove(this.path(APPLIED))
    await this.deleteUnqueued()
    await files.remove(this.path(BEGUN))
  }

  private async deleteUnqueued(): Promise<void> {
    const queued = new Set(this.queue.map(logName))
    const names = await files.listNames(this.directory)
    for (const name of names) if (name.endsWith('.log') && !queued.has(name)) await files.removeTree(this.path(name))
    // Also for a commit whose process was killed just after the rename.
    if (names.length > 0) await files.sync(this.directory)
  }
}

import { ApiError } from '../../../core/api/errors.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { formatSize } from '../../../core/lib/size.ts'
import { usableBytesIn } from '../../../storage/storage.rules.ts'
import * as files from '../../../system/files/files.ts'
import { Commits, type QueuedLog } from './commits.ts'
import type { DiskAccess } from './disks.ts'
import type {
  Commit,
  ReceiveRequest,
  ReplicaDisk,
  ReplicaState,
  ReplicationEngine,
  RestoreOperation,
  RestoreRequest,
} from './engine.driver.ts'
import { FRAME, type Frame, frameOf, isDamage } from './frames.ts'
import { timeOf, volumesOf } from './history.ts'
import { createLog, Heading, openingFrames } from './log-file.ts'
import { type LogKeys, logKeys } from './log-keys.ts'
import { among, eachChange, measureLog, type Replay, undoOf, writeLog } from './replay.ts'
import { lacksSpace, Need, noSpaceForLogs, requireRoom } from './room.ts'
import { type Volumes, withVolumes } from './volumes.ts'

const BATCH = { logs: 20, bytes: 64 * 1024 ** 2 }
/** Bounds the files, and the memory of the worker. */
const MAX_POINTS = 100_000

/** What the replicas of a host share. */
export interface Host {
  access: DiskAccess
  replicas(): Promise<Replica[]>
}

const tooManyPoints = (maxBytes: number) =>
  new ApiError(
    'no_space',
    `The recovery points have reached their limit of ${formatSize(maxBytes)} or ${MAX_POINTS} points, so further changes are refused. If the source VM is healthy, edit the standby VM and allow more space or fewer hours.`,
  )

/** Takes the logs of one replica, and writes them to its volumes. `commit` can run at the same time as the rest. */
export class Replica {
  readonly commits: Commits
  private readonly host: Host
  private readonly keys: LogKeys
  private readonly applying = inTurns()
  /** Of a log that is about to be committed. */
  private claim = new Need()
  private isWriting = false

  private constructor(directory: string, host: Host) {
    this.commits = new Commits(directory)
    this.host = host
    this.keys = logKeys(host.access)
  }

  static async load(directory: string, host: Host): Promise<Replica> {
    const replica = new Replica(directory, host)
    await replica.commits.load()
    return replica
  }

  state(): ReplicaState {
    const { commits } = this
    const { queue, isSealed, isAhead } = commits
    const queuedBytes = queue.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    const need = this.promised()
    const isLarge = Math.max(queuedBytes, need.growthOf(), need.undoBytes) >= BATCH.bytes
    return {
      commit: commits.newest?.commit ?? null,
      queuedLogs: queue.length,
      queuedBytes,
      isApplyDue: queue.length >= BATCH.logs || isLarge || isAhead,
      isAhead,
      isSealed,
      volumeIds: commits.volumeIds(),
    }
  }

  /** Adds the log that `fill` writes, if there is room to apply it, and `base` is still the newest commit by then. */
  async commit<T>(
    base: Commit | null,
    request: ReceiveRequest,
    signal: AbortSignal,
    fill: (append: (change: Frame) => Promise<void>) => Promise<T>,
  ): Promise<T> {
    const { commits } = this
    const { note, maxQueuedBytes = Number.POSITIVE_INFINITY } = request
    const isUndoable = request.maxPointBytes !== undefined
    const sequence = commits.lastSequence + 1
    const heading = Heading.parse({ sequence, hasNote: note !== undefined, isUndoable, commit: request })
    const log = { ...heading, sizeBytes: 0, changedBytes: 0, need: new Need() }
    const admit = async (sizeBytes: number) => {
      const queuedBytes = commits.queue.reduce((sum, each) => sum + each.sizeBytes, sizeBytes)
      // Logs leave as much space as they take: the volumes may be here too, and grow before the logs are deleted.
      if (usableBytesIn(await files.spaceOf(commits.directory)) < queuedBytes) throw noSpaceForLogs()
      if (queuedBytes > maxQueuedBytes)
        throw new ApiError('no_space', 'The queued changes exceed the space that this replica may use.')
      log.sizeBytes = sizeBytes
    }
    if (base === null) await commits.makeDirectory()
    try {
      await using file = await createLog(commits.incomingPath, admit)
      for (const frame of openingFrames(heading, note)) await file.append(frame)
      const result = await fill(async change => {
        log.changedBytes += change.length
        log.need.addWorstCase(heading.commit.disks[change.disk]?.volumeId ?? '', change, isUndoable)
        await file.append(await this.keys.encrypt(heading.commit, change))
      })
      await file.append(frameOf(FRAME.end))
      await this.admit(log, request, signal)
      await commits.add(base, log)
      return result
    } catch (error) {
      await files.remove(commits.incomingPath)
      throw error
    } finally {
      this.claim = new Need()
    }
  }

  /** For data that is written without a log: throws when it has come to the space that logs were promised. */
  async requireRoomFor(volumeId: string): Promise<void> {
    const own = new Need()
    own.grow(volumeId, 0)
    await this.requireRoom(own, await this.host.replicas())
  }

  /** Logs only overwrite ranges, so after an interruption they are all written again. */
  apply(signal: AbortSignal): ReturnType<ReplicationEngine['apply']> {
    const { commits } = this
    return this.applying(async () => {
      await this.rollBack(signal)
      const logs = [...commits.queue]
      const last = logs.at(-1)
      if (last !== undefined) {
        await this.write(logs, last, signal).finally(() => {
          this.isWriting = false
        })
        await commits.setApplied(last)
      }
      return { commit: commits.applied?.commit ?? null, note: await commits.noteAt(commits.applied?.sequence ?? 0) }
    })
  }

  restore({ point, copies }: RestoreRequest, { signal, progress }: RestoreOperation): Promise<void> {
    const { commits } = this
    return this.applying(async () => {
      const { sequence } = await this.requirePoint(point)
      const undone = commits.history.after(sequence).reverse()
      const logs = [
        ...undone.map(undo => ({ ...undo, path: commits.history.pathOf(undo) })),
        ...commits.queue.filter(log => log.sequence <= sequence).map(log => ({ ...log, path: commits.pathOf(log) })),
      ]
      const totalBytes = logs.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
      let doneBytes = 0
      await this.withVolumes(signal, async volumes => {
        for (const { path, sizeBytes } of logs) {
          await writeLog(path, { keys: this.keys, targetOf: id => copies[id] }, volumes)
          doneBytes += sizeBytes
          progress?.(doneBytes, totalBytes)
        }
      })
    })
  }

  /** One write discards the later commits. The volumes follow in `apply`, also after a crash. */
  rewind(point: Commit, signal: AbortSignal): Promise<void> {
    const { commits } = this
    return this.applying(async () => {
      const { sequence, commit } = await this.requirePoint(point)
      const paths = [
        ...commits.history.after(sequence).map(undo => commits.history.pathOf(undo)),
        ...commits.queue.filter(log => log.sequence <= sequence).map(log => commits.pathOf(log)),
      ]
      for (const path of paths) await eachChange(path, this.replayOf(volumesOf(commit)), () => signal.throwIfAborted())
      if (sequence < (commits.applied?.sequence ?? 0)) await commits.setApplied({ sequence, commit })
      else await commits.discard(sequence + 1)
    })
  }

  expire(beforeMs: number): Promise<void> {
    const { commits } = this
    return this.applying(async () => {
      const firstKept = commits.history.logs.find(({ savedMs }) => savedMs >= beforeMs)?.sequence
      // Those of queued logs say what is in the volumes.
      const limit = Math.min(commits.applied?.sequence ?? 0, (firstKept ?? Number.POSITIVE_INFINITY) - 1)
      await commits.history.dropUpTo(limit)
    })
  }

  remove(): Promise<void> {
    return this.applying(async () => {
      await this.commits.discard(0)
      await files.removeTree(this.commits.directory)
      this.commits.isSealed = false
    })
  }

  private promised(): Need {
    return Need.sum([this.claim, ...this.commits.queue.map(({ need }) => need)])
  }

  private replayOf(volumeIds: readonly string[]): Replay {
    return { keys: this.keys, targetOf: among(volumeIds) }
  }

  /** A sealed replica is about to be a running VM, for which the reserve is kept. */
  private withVolumes<T>(signal: AbortSignal, use: (volumes: Volumes) => Promise<T>, mayUseReserve = false) {
    return withVolumes(this.host.access, { signal, mayUseReserve: mayUseReserve || this.commits.isSealed }, use)
  }

  private requireRoom(own: Need, others: Replica[], mayUseReserve = false): Promise<void> {
    const where = { access: this.host.access, directory: this.commits.directory }
    return requireRoom(where, own, Need.sum(others.map(other => other.promised())), mayUseReserve)
  }

  private async requirePoint(wanted: Commit) {
    const point = await this.commits.pointAt(timeOf(wanted))
    if (point?.commit.checkpoint === wanted.checkpoint) return point
    throw new ApiError('illegal_state', 'The recovery point has just expired. Choose a later one.')
  }

  /** Most logs fit even in the worst case. Only for the others are the volumes read, which a test prevents. */
  private async admit(log: QueuedLog, { maxPointBytes, isFrozen }: ReceiveRequest, signal: AbortSignal): Promise<void> {
    const { commits } = this
    const check = async () => {
      this.claim = log.need
      const own = this.promised()
      const isTooMuch = commits.history.sizeBytes + own.undoBytes > (maxPointBytes ?? Number.POSITIVE_INFINITY)
      if (isTooMuch || commits.history.logs.length >= MAX_POINTS) throw tooManyPoints(maxPointBytes ?? 0)
      // A copy to new volumes is the way out of a pool that is full or lost.
      for (const id of own.growth.keys()) if (!volumesOf(log.commit).includes(id)) own.growth.delete(id)
      await this.requireRoom(own, await this.others())
    }
    await check().catch(async error => {
      this.claim = new Need()
      if (isFrozen || !lacksSpace(error)) throw error
      const replay = this.replayOf(volumesOf(log.commit))
      const measure = (volumes: Volumes) => measureLog(commits.incomingPath, replay, volumes, log.isUndoable === true)
      log.need = await this.withVolumes(signal, measure, true)
      await check()
    })
  }

  private async others(): Promise<Replica[]> {
    return (await this.host.replicas()).filter(other => other !== this)
  }

  /** Takes out of the volumes what they have of logs that were discarded. */
  private async rollBack(signal: AbortSignal): Promise<void> {
    const { commits } = this
    if (!commits.isAhead) return
    const replay = this.replayOf(commits.volumeIds())
    const undo = async (volumes: Volumes) => {
      for (const log of commits.history.after(commits.lastSequence).reverse())
        await writeLog(commits.history.pathOf(log), replay, volumes)
    }
    await this.withVolumes(signal, undo, true).catch(async error => {
      if (isDamage(error)) await commits.discard(0)
      throw error
    })
    await commits.history.dropAfter(commits.lastSequence)
  }

  /** Whether a volume that the last log no longer has cannot be reached. It must not hold up a move or a failover. */
  private async hasLostVolume(logs: QueuedLog[], { disks }: Commit, signal: AbortSignal): Promise<boolean> {
    const former = logs
      .flatMap(({ commit }) => commit.disks)
      .filter(({ volumeId }) => !disks.some(disk => disk.volumeId === volumeId))
      .filter(({ name }) => this.commits.isSealed || disks.some(disk => disk.name === name))
    const open = (all: ReplicaDisk[]) => this.withVolumes(signal, volumes => Array.fromAsync(all, volumes.open), true)
    return await open(former).then(
      () => false,
      // A fault that affects the current volumes too is no reason to discard the points.
      () => open(disks).then(() => true),
    )
  }

  /** Everything that can refuse logs, before the first write. Those up to `lastPlain` get no undo log. */
  private async prepare(logs: QueuedLog[], lastPlain: number, signal: AbortSignal) {
    const { commits } = this
    const kept = logs.filter(({ sequence }) => sequence >= lastPlain)
    const replay = this.replayOf(kept.flatMap(({ commit }) => volumesOf(commit)))
    for (const log of logs) {
      await eachChange(commits.pathOf(log), replay, () => signal.throwIfAborted()).catch(async error => {
        if (isDamage(error)) await commits.discard(log.sequence)
        throw error
      })
    }
    // An undo log is never built after the first write of its log: the former content may be gone.
    const needsUndo = ({ sequence }: QueuedLog) => sequence > Math.max(lastPlain, commits.history.lastSequence)
    const check = async () => {
      const own = Need.sum(logs.map(({ need }) => need))
      for (const id of own.growth.keys()) if (!replay.targetOf(id)) own.growth.delete(id)
      const writing = (await this.others()).filter(other => other.isWriting)
      this.isWriting = true
      await this.requireRoom(own, writing, commits.isSealed)
    }
    await check().catch(async error => {
      this.isWriting = false
      if (!lacksSpace(error)) throw error
      const measure = async (volumes: Volumes) => {
        for (const log of logs) log.need = await measureLog(commits.pathOf(log), replay, volumes, needsUndo(log))
      }
      await this.withVolumes(signal, measure, true)
      await check()
    })
    return { lastPlain, replay, needsUndo }
  }

  private async write(logs: QueuedLog[], last: QueuedLog, signal: AbortSignal): Promise<void> {
    const { commits } = this
    const isLost = await this.hasLostVolume(logs, last.commit, signal)
    const plain = Math.max(commits.begun, (isLost ? last : logs.findLast(log => !log.isUndoable))?.sequence ?? 0)
    const { lastPlain, replay, needsUndo } = await this.prepare(logs, plain, signal).catch(error => {
      // A failover that takes the volumes ends the points anyway.
      if (commits.isSealed && lacksSpace(error) && plain < last.sequence)
        return this.prepare(logs, last.sequence, signal)
      throw error
    })
    if (lastPlain > commits.begun) await commits.beginWithoutUndo(lastPlain)
    await this.withVolumes(signal, async volumes => {
      for (const [at, log] of logs.entries()) {
        const before = (logs[at - 1] ?? commits.applied)?.commit
        if (before && needsUndo(log)) await this.saveUndo(log, before, replay, volumes)
        await writeLog(commits.pathOf(log), replay, volumes)
      }
    })
  }

  private async saveUndo(log: QueuedLog, before: Commit, replay: Replay, volumes: Volumes): Promise<void> {
    const { commits } = this
    const note = log.hasNote ? await commits.noteAt(log.sequence - 1) : undefined
    await commits.history.add(log, { before, note }, append =>
      eachChange(commits.pathOf(log), replay, async (disk, change) => {
        for (const frame of await undoOf(volumes, disk, change))
          await append(await this.keys.encrypt(log.commit, frame))
      }),
    )
  }
}

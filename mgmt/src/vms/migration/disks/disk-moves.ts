import type { ResourceRef } from '../../../core/api/common.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Core, Requestor } from '../../../core/api/ports.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { checkLoss } from '../../../core/loss/check-loss.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { MoveStatus, SentVolume, VolumeCopy, VolumeMovePort } from '../../../storage/migration/move.port.ts'
import { volumeKind } from '../../../storage/storage.kind.ts'
import type { VolumeMove } from '../../../storage/storage.schema.ts'
import { inPool } from '../../../storage/volumes/intent.rules.ts'
import type { VmVerbs } from '../../context/vm.locks.ts'
import type { Mirror, VolumeUsers } from './volume-users.ts'

/** Files that a move left are deleted within this time after their pool is back, or their VM is off. */
const RECOVER_MS = 30_000

/** Moves volumes between pools. Storage has the steps; only this side knows which files the guests use. */
export interface DiskMoves {
  /** Starts a task that moves a volume, attached or not. A running VM continues. */
  move(volumeId: string, to: VolumeMove, by: Requestor): Promise<Task>
  /** The volumes that are not in the pool yet. Throws when one of them cannot be moved there. */
  toMove(volumeIds: readonly string[], poolId: string): Promise<string[]>
  /** Like `move`, in a task that has locked the volume and its VM. So are the next three. The limit is for a running VM. */
  moveWithin(volumeId: string, to: VolumeMove, task: TaskContext, bytesPerSecond?: number): Promise<void>
  /** Creates the copy for the target host of the VM `vmId`: with `isMirror` an empty one, for a running VM. */
  transfer(
    volumeId: string,
    to: Parameters<VolumeMovePort['prepareTransfer']>[1] & { vmId: string },
    task: TaskContext,
  ): Promise<SentVolume>
  /** Discards that copy, unless the VM may run on it. */
  abortTransfer(volumeId: string): Promise<void>
  /** Deletes what only this host can delete of earlier moves, before it hands the volume over. Throws `illegal_state`. */
  release(volumeId: string): Promise<void>
  /** Continues interrupted moves. Those that have to wait for a pool or a running VM are skipped. */
  recover(): Promise<void>
  /** Recovers now, and then periodically. Resolves after the first attempt. */
  start(recoverMs?: number): Promise<void>
}

export function createDiskMoves(
  core: Pick<Core, 'store' | 'tasks' | 'workers' | 'log'>,
  moves: VolumeMovePort,
  users: VolumeUsers,
): DiskMoves {
  /** Volumes whose old files cannot be deleted although their pool is online. */
  const failed = new Set<string>()

  const refuseSnapshots = ({ id, name }: ResourceRef, exceptOf?: string) => {
    const usedBy = users.snapshotsOfVolume(id).filter(vm => vm.id !== exceptOf)
    if (usedBy.length === 0) return
    const names = usedBy.map(vm => `"${vm.name}"`).join(', ')
    const message = `"${name}" is used by ${names}. Delete the snapshots that contain it first.`
    throw new ApiError('in_use', message, { details: { usedBy } })
  }

  const check = async (id: string, to: VolumeMove) => {
    await moves.check(id, to, { isOpen: users.stablePowerOf(id) !== 'off' })
    refuseSnapshots((await moves.status(id)).volume)
  }

  const refuseUnfinished = (status: MoveStatus, reason: string) => {
    if (status.phase === 'none') return
    const isRemote = status.phase === 'cleanup' && status.otherPool.access === 'remote'
    const remote = `"${status.volume.name}" still has files on another host. Try again when that host is online and has deleted them.`
    throw new ApiError('illegal_state', isRemote ? remote : reason)
  }

  /** A VM that was started before its definition was updated runs on the old files. */
  const usesOtherFile = async ({ volume: { id }, otherFile }: Extract<MoveStatus, { phase: 'cleanup' }>) =>
    users.volumeIsOpen(id) && (await users.filesInUse(id)).some(({ path }) => path === otherFile?.path)

  const cleanUp = async (id: string) => {
    const status = await moves.confirmedStatus(id)
    if (status.phase !== 'cleanup' || (await usesOtherFile(status))) return
    await users.redefine(id)
    await moves.cleanUp(status)
  }

  /** Commits or aborts, depending on the file that the hypervisor writes to. */
  const resolve = async (id: string) => {
    if (await users.mayHaveMigrated(id))
      throw new ApiError('unavailable', 'The outcome of the live migration of its VM is not known yet.')
    const status = await moves.status(id)
    if (status.phase === 'sending') return await moves.abort(id)
    if (status.phase === 'mirroring') {
      const used = (await users.filesInUse(id)).find(({ path }) => path === status.copy.file.path)
      if (used === undefined) return await moves.abort(id)
      // A command that timed out may still be carried out: the guest would switch to files that are about to be deleted.
      if (!used.isCurrent) throw new ApiError('unavailable', 'The hypervisor is still copying the disk.')
      await moves.commit(id, status.copy)
    }
    await moves.finish(id)
  }

  const grow = async (id: string, sizeBytes: number) => {
    await users.grow(id, sizeBytes)
    await moves.recordGrowth(id, sizeBytes)
  }

  /** Only QEMU can copy an open volume: it writes to both files, then pauses the guest and switches to the copy. */
  const mirror = async (
    id: string,
    { copy, growTo, wasRunning }: { copy: VolumeCopy; growTo?: number | undefined; wasRunning: boolean },
    task: TaskContext,
    { bytesPerSecond = 0, onReady }: Pick<Mirror, 'bytesPerSecond' | 'onReady'> = {},
  ) => {
    const poolFailed = new AbortController()
    const ended = new AbortController()
    moves.watchSpace(copy.poolId, ended.signal).catch(error => poolFailed.abort(error))
    const signal = AbortSignal.any([task.signal, poolFailed.signal])
    const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
    try {
      if (growTo !== undefined) await grow(id, growTo)
      const onMoved = () => moves.commit(id, copy)
      await users.mirror(
        id,
        { to: copy.file, bytesPerSecond, resume: wasRunning, onReady, onMoved },
        { signal, progress },
      )
    } catch (error) {
      const { reason } = poolFailed.signal
      throw reason instanceof ApiError && !task.signal.aborted ? reason : error
    } finally {
      ended.abort()
      // Without the hypervisor nothing is known: the next recovery resolves it.
      await resolve(id).catch(error => core.log.warn({ err: error, volume: id }, 'the outcome of a move is unknown'))
    }
  }

  const moveWithin: DiskMoves['moveWithin'] = async (id, to, task, bytesPerSecond) => {
    await check(id, to)
    await cleanUp(id)
    const reason = 'Its VM still uses files of an earlier move. Shut down the VM and start it again.'
    refuseUnfinished(await moves.status(id), reason)
    const power = users.stablePowerOf(id)
    const handover = users.handover(id, task)
    try {
      if (power === 'off') {
        const copy = await moves.prepareCopy(id, to, task)
        await handover?.begin(copy)
        await moves.commit(id, copy)
      } else {
        const wasRunning = power === 'running'
        const prepared = await moves.prepareMirror(id, { poolId: to.poolId, wasRunning }, task)
        task.log('Copying the disk while the VM runs')
        const onReady = async () => await handover?.begin(prepared.copy)
        await mirror(id, { ...prepared, wasRunning }, task, { bytesPerSecond, onReady })
      }
      await handover?.finish()
    } finally {
      await cleanUp(id).catch(error => {
        core.log.warn({ err: error, volume: id }, 'files of a move cannot be deleted yet')
        task.log('The files in the other pool will be deleted as soon as possible')
      })
    }
  }

  const startMove = (
    volume: ResourceRef,
    requestor: string,
    run: (task: TaskContext) => Promise<void>,
    verbs: VmVerbs = [],
  ) => {
    // No other task may change a VM that uses it in the meantime.
    const targets = [volume, ...users.usersOfVolume(volume.id)]
    const title = `Move volume ${volume.name}`
    return core.tasks.start({ kind: 'volume.move', title, targets, verbs, requestor, cancellable: true }, run)
  }

  /** Continues a mirror that the hypervisor still has; otherwise commits or aborts. */
  const resume = async (id: string, task: TaskContext) => {
    const status = await moves.status(id)
    if ((status.phase === 'mirroring' || status.phase === 'switched') && users.stablePowerOf(id) !== 'off') {
      if ((await users.filesInUse(id)).some(({ path }) => path === status.copy.file.path)) {
        task.log('Resuming the interrupted move')
        return await mirror(id, status, task)
      }
    }
    await resolve(id)
  }

  /** Does not wait for the task: the copy may take hours. */
  const recoverCopy = async (volume: ResourceRef) => {
    const { id, name } = volume
    try {
      users.stablePowerOf(id)
    } catch {
      return
    }
    if (await users.mayHaveMigrated(id)) return
    core.log.warn({ volume: id, name }, 'recovering an interrupted move')
    const run = async (task: TaskContext) => {
      await resume(id, task)
      await cleanUp(id)
    }
    // Another task has locked it: the next recovery tries again.
    await startMove(volume, 'system', run).catch(() => {})
  }

  const recoverCleanUp = async (volume: ResourceRef) => {
    const { id, name } = volume
    core.log.warn({ volume: id, name }, 'deleting the files of an interrupted move')
    // The volume must not be moved in the meantime: the new files could have the names of the old ones.
    const title = `Clean up after the move of ${name}`
    const spec = { kind: 'volume.clean', title, targets: [volume], requestor: 'system' }
    const task = await core.tasks.start(spec, () => cleanUp(id)).catch(() => undefined)
    if (task === undefined) return
    const { error } = await core.tasks.wait(task.id)
    if (error === null || error.code === 'unavailable') return
    core.log.error({ error, volume: id }, 'the files of an interrupted move remain until the service restarts')
    failed.add(id)
  }

  const recover = async () => {
    for (const status of await moves.interrupted()) {
      if (failed.has(status.volume.id)) continue
      if (status.phase !== 'cleanup') await recoverCopy(status.volume)
      else if (!(await usesOtherFile(status))) await recoverCleanUp(status.volume)
    }
  }

  return {
    moveWithin,
    recover,

    async move(id, to, by) {
      const { volume } = await moves.status(id)
      core.tasks.assertFree(volume)
      await check(id, to)
      checkLoss({ changes: [inPool(id, to.poolId)] })
      return await startMove(volume, by.name, task => moveWithin(id, to, task), ['moveDisk'])
    },

    async toMove(ids, poolId) {
      const statuses = await Promise.all(ids.map(id => moves.status(id)))
      const others = statuses.filter(status => status.poolId !== poolId).map(({ volume }) => volume.id)
      for (const id of others) await check(id, { poolId })
      return others
    },

    async transfer(id, { vmId, ...to }, task) {
      refuseSnapshots((await moves.status(id)).volume, to.snapshotFiles && vmId)
      const { sent, growTo } = await moves.prepareTransfer(id, to, task)
      if (growTo !== undefined) await grow(id, growTo)
      return sent
    },

    async abortTransfer(id) {
      if (await users.mayHaveMigrated(id)) return
      // A mirror to a pool of this host is not ours to abort: the guest may still switch to it.
      const status = await moves.confirmedStatus(id)
      if (status.phase !== 'sending') return
      await moves.abort(id)
      if (status.otherPool.access === 'shared') await cleanUp(id)
    },

    async release(id) {
      const before = await moves.status(id)
      if (before.phase === 'none') return
      // Any host can delete files in a shared pool later.
      const isShared = before.otherPool.access === 'shared'
      await cleanUp(id).catch(error => {
        if (!isShared) throw error
      })
      const status = await moves.status(id)
      if (isShared && (status.phase === 'cleanup' || status.phase === 'switched')) return
      const reason = `"${status.volume.name}" is still being moved to another pool, or has files in its old one. Try again when the move has finished.`
      refuseUnfinished(status, reason)
    },

    async start(recoverMs = RECOVER_MS) {
      const volumes = readKind(core.store, volumeKind)
      let mayHaveMoves = true
      const changed = () => {
        mayHaveMoves = true
      }
      const worker = core.workers.add('volume-moves', {
        title: 'Finishing interrupted moves of volumes',
        everyMs: recoverMs,
        mayHang: true,
        when: () => mayHaveMoves,
        async run() {
          mayHaveMoves = false
          if ((await volumes.list()).some(({ config }) => config.leftIn !== undefined)) changed()
          await recover()
        },
      })
      await volumes.follow(changed, { signal: core.workers.signal, log: core.log })
      await worker.run().catch(() => {})
    },
  }
}

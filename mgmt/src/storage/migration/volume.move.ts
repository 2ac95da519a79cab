import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { refOf, refuseLocked, refuseUsed, type StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import { checkNewVolume, notReady } from '../storage.rules.ts'
import type { VolumeMove } from '../storage.schema.ts'
import type { StoredVolume } from '../storage.store.ts'
import { builtOn } from '../volumes/layer.service.ts'
import type { Provisioning } from '../volumes/provisioning.schema.ts'
import { createOpenMoves } from './volume.move.open.ts'

export interface VolumeMoves {
  /** Copies a volume to another pool, then deletes it in the current one. A running VM continues. */
  move(id: string, to: VolumeMove, requestor: Requestor): Promise<Task>
  /**
   * Deletes the files that moves left behind in the other pool. To be called regularly: volumes that have to wait for
   * that pool, or for a running VM, are skipped.
   */
  finishInterrupted(): Promise<void>
  /** Those of these volumes that are not in the pool yet. Throws when one of them cannot be moved there. */
  toMove(ids: readonly string[], poolId: string): Promise<string[]>
  /** The same in a task that has locked the volume and its VM. */
  moveIn(id: string, to: VolumeMove, task: TaskContext): Promise<void>
  /**
   * Deletes the files that moves of the volume left behind in pools that only this host has: other hosts cannot do
   * that. Throws `illegal_state` when it has to wait.
   */
  finishFor(id: string): Promise<void>
}

/**
 * The record decides where a volume is: it changes in one commit when the copy is complete. It also names the pool that
 * may contain other files of the volume, from before the first is written until the last is deleted.
 */
export function createVolumeMoves(context: StorageContext): VolumeMoves {
  const { core, pools, records } = context
  const { volumes } = records
  const driverOf = ({ config }: StoredVolume) => pools.driverOf(config.poolId)

  const isHere = (poolId: string) => pools.ids().includes(poolId)
  /** A pool that was removed delays nothing. */
  const isOnline = async (poolId: string) =>
    !isHere(poolId) ||
    (await pools
      .driverOf(poolId)
      .space()
      .then(
        () => true,
        () => false,
      ))
  /** Whether only another host has the pool: that host deletes the files there. */
  const isElsewhere = async (poolId: string) => {
    const pool = isHere(poolId) ? undefined : await records.pools.get(poolId)
    return pool !== undefined && !pool.config.shared
  }
  /** For volumes that are to be moved again while they still have files in another pool. */
  const refuseLeftovers = async ({ name, config: { leftIn } }: StoredVolume, reason: string) => {
    if (leftIn === undefined) return
    const isOthers = leftIn.next === undefined && (await isElsewhere(leftIn.poolId))
    throw new ApiError(
      'illegal_state',
      isOthers ? `"${name}" has files on another host, which deletes them when it responds. Try again then.` : reason,
    )
  }
  const openMoves = createOpenMoves(context)
  /** Volumes whose old files cannot be deleted, although their pool is online. */
  const failed = new Set<string>()

  /** Whether a running VM uses the old files: it was started before its definition was updated. */
  const isInUse = async ({ id, config: { leftIn } }: StoredVolume) =>
    context.usage().volumeIsOpen(id) &&
    (await context.usage().filesInUse(id)).some(({ path }) => path === leftIn?.file?.path)

  /** Deletes the files that may remain in the other pool. */
  const clean = async (id: string) => {
    // Written again first: after that, a commit whose outcome is unknown can no longer refer to these files.
    const record = await volumes.update(id, ({ config }) => ({ config }))
    const { leftIn, poolId } = record.config
    if (leftIn === undefined || openMoves.isUnfinished(record) || (await isInUse(record))) return
    await context.usage().followVolume(id)
    if (await isElsewhere(leftIn.poolId)) return
    if (leftIn.poolId !== poolId && isHere(leftIn.poolId))
      await pools.driverOf(leftIn.poolId).deleteVolume({ id, config: { file: leftIn.file } })
    await volumes.update(id, ({ config: { leftIn: _, ...config } }) => ({ config }))
    core.events.resource('volumes', id, 'updated')
  }

  const refuseBuiltOn = async (record: StoredVolume) => {
    const clones = builtOn(await driverOf(record).layers.list(), record.id)
    const users = (await volumes.list()).filter(({ id }) => clones.includes(id)).map(other => refOf('volumes', other))
    refuseUsed(record.name, users, 'These linked clones are built on it, and need it where it is.')
  }

  /** The requested type; otherwise the current one, if the other pool supports that. */
  const provisioningIn = ({ config }: StoredVolume, { poolId, provisioning }: VolumeMove): Provisioning => {
    if (provisioning === 'thick') pools.refuseThinOnly(poolId)
    const { provisioning: present = 'thin' } = config
    return provisioning ?? (hasFiles(pools.driverOf(poolId)) ? present : 'thin')
  }

  const check = async (record: StoredVolume, to: VolumeMove) => {
    const { poolId } = to
    const { id, name, phase, config } = record
    const usage = context.usage()
    if (phase !== 'ready') throw notReady(name)
    if (config.poolId === poolId) throw new ApiError('illegal_state', `"${name}" is in this pool already.`)
    const power = usage.powerForMove(id)
    refuseUsed(name, usage.snapshotsOfVolume(id), 'Delete the snapshots that contain it first.')
    await pools.usable(config.poolId)
    await refuseBuiltOn(record)
    await pools.takesNew(poolId)
    const [provisioning, { provisioning: present = 'thin' }] = [provisioningIn(record, to), config]
    if (power !== 'off' && provisioning !== present)
      throw new ApiError(
        'illegal_state',
        `"${name}" is ${present}, and becomes ${provisioning} only while its VM is off.`,
      )
    checkNewVolume(config.sizeBytes, undefined, await pools.driverOf(poolId).space(), provisioning)
  }

  const copy = async (before: StoredVolume, wanted: VolumeMove, task: TaskContext) => {
    const { id } = before
    const { poolId } = wanted
    const provisioning = provisioningIn(before, wanted)
    const [from, to] = [driverOf(before), pools.driverOf(poolId)]
    const file = from.currentFile(before)
    await from.connect?.(file)
    const sizeBytes = (await from.volumeInfo(before))?.virtualSizeBytes
    if (sizeBytes === undefined) throw new ApiError('illegal_state', `The file ${file.path} is missing.`)
    const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
    await to.copyToVolume({ ...file, virtualSizeBytes: sizeBytes }, id, sizeBytes, progress, task.signal, provisioning)
    const moved = await to.layers.settle({ id })
    const leftIn = { poolId: before.config.poolId, file }
    await volumes.update(id, ({ config: { provisioning: _, ...config } }) => ({
      config: { ...config, poolId, file: moved, leftIn, ...(provisioning === 'thick' && { provisioning }) },
    }))
  }

  const run = async (id: string, to: VolumeMove, task: TaskContext) => {
    const { poolId } = to
    await clean(id)
    const present = await volumes.require(id)
    await refuseLeftovers(present, 'Its VM still uses files of an earlier move. Shut it down and start it again.')
    // Two pools may be the same directory of a server: the copy would overwrite what it reads.
    if ((await pools.driverOf(poolId).listVolumeIds()).includes(id))
      throw new ApiError('illegal_state', 'The other pool has files of this volume already. Choose another one.')
    const before = await volumes.update(id, ({ config }) => ({ config: { ...config, leftIn: { poolId } } }))
    const power = context.usage().powerForMove(id)
    try {
      if (power === 'off') await copy(before, to, task)
      else await openMoves.copy(id, poolId, power, task)
    } finally {
      await clean(id).catch(error => {
        core.log.warn({ err: error, volume: id }, 'files of a move stay for now')
        task.log('Its files in the other pool are deleted as soon as that is possible')
      })
    }
  }

  /** The VM may copy for hours: the start of the service does not wait for that. */
  const resume = async (record: StoredVolume) => {
    const { id, name } = record
    try {
      context.usage().powerForMove(id)
    } catch {
      return
    }
    if (await context.usage().mayHaveLeft(id)) return
    core.log.warn({ volume: id, name }, 'ending an interrupted move')
    const targets = [refOf('volumes', record), ...context.usage().usersOfVolume(id)]
    const spec = { kind: 'volume.move', title: `Move volume ${name}`, targets, requestor: 'system', cancellable: true }
    const run = async (task: TaskContext) => {
      await openMoves.resume(id, task)
      await clean(id)
    }
    // Another task uses it: the next call tries again.
    await core.tasks.start(spec, run).catch(() => {})
  }

  const cleanUp = async (record: StoredVolume) => {
    const { id, name } = record
    core.log.warn({ volume: id, name }, 'removing what an interrupted move left')
    const title = `Delete what the move of ${name} left`
    // It must not be moved in the meantime: the new files could have the names of the old ones.
    const spec = { kind: 'volume.clean', title, targets: [refOf('volumes', record)], requestor: 'system' }
    const task = await core.tasks.start(spec, () => clean(id)).catch(() => undefined)
    // Another task uses it: the next call tries again.
    if (task === undefined) return
    const { error } = await core.tasks.wait(task.id)
    if (error === null || error.code === 'unavailable') return
    core.log.error({ error, volume: id }, 'what an interrupted move left stays until the next start')
    failed.add(id)
  }

  return {
    async toMove(ids, poolId) {
      const records = await Promise.all(ids.map(id => volumes.require(id)))
      const others = records.filter(({ config }) => config.poolId !== poolId)
      for (const record of others) await check(record, { poolId })
      return others.map(({ id }) => id)
    },

    async moveIn(id, to, task) {
      await check(await volumes.require(id), to)
      await run(id, to, task)
    },

    async finishFor(id) {
      const { name, config } = await volumes.require(id)
      if (config.leftIn === undefined) return
      const isShared = (await records.pools.get(config.leftIn.poolId))?.config.shared === true
      await clean(id).catch(error => {
        if (!isShared) throw error
      })
      const present = await volumes.require(id)
      if (isShared && present.config.leftIn?.next === undefined) return
      await refuseLeftovers(
        present,
        `"${name}" is still being moved to another pool, or has files in its old one. Try again when that has ended.`,
      )
    },

    async move(id, to, requestor) {
      const record = await volumes.require(id)
      refuseLocked(context, refOf('volumes', record))
      await check(record, to)
      const title = `Move volume ${record.name}`
      // No other task may change a VM that uses it in the meantime.
      const targets = [refOf('volumes', record), ...context.usage().usersOfVolume(id)]
      const spec = { kind: 'volume.move', title, targets, requestor: requestor.name, cancellable: true }
      return await core.tasks.start(spec, async task => {
        await check(record, to)
        await run(id, to, task)
      })
    },

    async finishInterrupted() {
      for (const record of (await volumes.list()).filter(core.owns)) {
        const { leftIn, poolId } = record.config
        if (leftIn === undefined || failed.has(record.id) || core.tasks.holder(record.id) !== undefined) continue
        if (openMoves.isUnfinished(record)) {
          // Without the pool that it copies to, the VM can neither complete nor abort the copy.
          if (leftIn.next === undefined || (await isOnline(leftIn.poolId))) await resume(record)
        } else if (await isElsewhere(leftIn.poolId)) {
          // The other host does it.
        } else if ((await isOnline(poolId)) && (await isOnline(leftIn.poolId)) && !(await isInUse(record))) {
          await cleanUp(record)
        }
      }
    },
  }
}

import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import { type DiskFile, hasFiles } from '../storage.driver.ts'
import { checkCloneSize, checkNewVolume, notReady } from '../storage.rules.ts'
import type { VolumeClone } from '../storage.schema.ts'
import { copyOfVolume } from './intent.rules.ts'
import { undoVolume } from './volume.undo.ts'

export interface VolumeClones {
  /** Clones a volume, or its state in a snapshot. A running VM keeps running, and the clone is a point-in-time copy. */
  clone(id: string, wanted: VolumeClone, requestor: Requestor): Promise<{ task: Task; volumeId: string }>
}

export function createVolumeClones(context: StorageContext): VolumeClones {
  const { core, pools, records } = context
  const { volumes } = records

  return {
    async clone(id, wanted, requestor) {
      const original = await volumes.require(id)
      refuseLocked(context, refOf('volumes', original))
      if (original.phase !== 'ready') throw notReady(original.name)
      context.usage().stablePowerOf(id)
      const { config, projectId } = original
      const { name, description, snapshotId, poolId = config.poolId, sizeBytes = config.sizeBytes } = wanted
      const inSnapshot = () => (snapshotId === undefined ? undefined : context.usage().volumeInSnapshot(id, snapshotId))
      const snapshotVm = inSnapshot()?.vm
      await pools.usable(config.poolId)
      await pools.takesNew(poolId)
      const [from, to] = [pools.driverOf(config.poolId), pools.driverOf(poolId)]
      const sizeOf = async (file: DiskFile) => {
        await from.connect?.(file)
        const info = await from.volumeInfo({ id, config: { file } })
        if (info === undefined) throw new ApiError('illegal_state', `The file ${file.path} is missing.`)
        return info.virtualSizeBytes
      }
      // A volume may have grown since its snapshot.
      const earlier = sizeBytes < config.sizeBytes ? inSnapshot()?.file : undefined
      checkCloneSize(original.name, earlier ? await sizeOf(earlier) : config.sizeBytes, sizeBytes)
      if (wanted.provisioning === 'thick') pools.refuseThinOnly(poolId)
      const provisioning = wanted.provisioning ?? (hasFiles(to) ? config.provisioning : undefined)
      checkNewVolume(sizeBytes, undefined, await to.space(), provisioning)
      checkLoss({ changes: [copyOfVolume(id, poolId)] })

      const made = { poolId, sizeBytes, description, ...(provisioning === 'thick' && { provisioning }) }
      const record = await volumes.create({ name, projectId, config: made, phase: 'creating', hostId: core.hostId })
      core.events.resource('volumes', record.id, 'created')

      const copy = async (file: DiskFile, task: TaskContext) => {
        const virtualSizeBytes = await sizeOf(file)
        // Other tools enlarge volumes too, and a snapshot has the size of its time.
        const size = Math.max(snapshotId === undefined ? sizeBytes : (wanted.sizeBytes ?? 0), virtualSizeBytes)
        const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
        task.log(`Copying "${original.name}"`)
        await to.copyToVolume({ ...file, virtualSizeBytes }, record.id, size, progress, task.signal, provisioning)
        const current = await to.layers.ensurePermanentName(record, { isNew: true })
        await volumes.update(record.id, { phase: 'ready', config: { ...made, sizeBytes: size, file: current } })
        core.events.resource('volumes', record.id, 'updated')
      }
      const run = async (task: TaskContext) => {
        try {
          // Read again under the lock: deleting another snapshot changes the files of this one.
          const saved = inSnapshot()
          if (saved !== undefined) {
            task.log(`Using the snapshot "${saved.title}" of ${saved.vm.name}`)
            return await copy(saved.file, task)
          }
          const isOff = context.usage().stablePowerOf(id) === 'off'
          if (!isOff) return await context.usage().copyFrozen(id, file => copy(file, task), task)
          await copy(await from.layers.behind(from.currentFile(await volumes.require(id))), task)
        } catch (error) {
          if ((await volumes.get(record.id))?.phase === 'creating') await undoVolume(context, record)
          throw error
        }
      }
      try {
        // No other task may change a VM that uses it in the meantime.
        const users = context
          .usage()
          .usersOfVolume(id)
          .filter(user => user.id !== snapshotVm?.id)
        const targets = [refOf('volumes', record), refOf('volumes', original), ...users.concat(snapshotVm ?? [])]
        const title = `Clone volume ${original.name} to ${name}`
        const spec = {
          kind: 'volume.clone',
          title,
          targets,
          verbs: ['snapshot'],
          requestor: requestor.name,
          cancellable: true,
        }
        return { task: await core.tasks.start(spec, run), volumeId: record.id }
      } catch (error) {
        await undoVolume(context, record)
        throw error
      }
    },
  }
}

import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { withFreeName } from '../../core/store/own.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import type { OtherVolume } from '../storage.schema.ts'
import type { OtherVolumes } from '../types/lvm-thin/lvm-thin.others.ts'
import type { PoolTypes } from '../types/pool.types.ts'
import { sourceOf } from '../types/source.rules.ts'

/** Imports unmanaged volumes into a pool, without copying them. */
export interface VolumeImports {
  list(poolId: string): Promise<OtherVolume[]>
  run(poolId: string, names: readonly string[], requestor: Requestor): Promise<Task>
}

/** LVM allows more characters than names here. */
const nameFrom = (name: string): string => name.replaceAll('+', '-').replace(/^[^A-Za-z0-9]+/, '') || 'imported'

export function createVolumeImports(context: StorageContext, types: PoolTypes): VolumeImports {
  const { core, pools, records } = context

  const find = async (poolId: string) => {
    const pool = await records.pools.require(poolId)
    const { source, type } = sourceOf(types, pool)
    const others = source && type?.others?.(pool, source)
    if (others === undefined)
      throw new ApiError('illegal_state', `"${pool.name}" is not an LVM pool, so it has no logical volumes to import.`)
    await pools.usable(poolId)
    return { pool, others }
  }

  /**
   * The volume is renamed before its record exists: if the service ends in between, the next start lists it as "found-…".
   * A record in the phase `creating` would have it deleted.
   */
  const take = async (poolId: string, others: OtherVolumes, { name, sizeBytes }: OtherVolume) => {
    const id = newId()
    await others.take(name, id)
    try {
      const config = { poolId, sizeBytes, description: `Imported from the logical volume ${name}` }
      await withFreeName(nameFrom(name), id, free =>
        records.volumes.create({ id, name: free, config, phase: 'ready', hostId: core.hostId }),
      )
    } catch (error) {
      await others.giveBack(name, id)
      throw error
    }
    core.events.resource('volumes', id, 'created')
  }

  return {
    list: async poolId => await (await find(poolId)).others.list(),

    async run(poolId, names, requestor) {
      const { pool, others } = await find(poolId)
      refuseLocked(context, refOf('pools', pool))
      await pools.takesNew(poolId)
      const current = await others.list()
      const wanted = [...new Set(names)].map(name => {
        const volume = current.find(each => each.name === name)
        if (volume === undefined) throw notFound('logical volume', name)
        if (volume.problem !== null) throw new ApiError('in_use', `"${name}" cannot be imported. ${volume.problem}`)
        return volume
      })
      const title = `Import volumes into ${pool.name}`
      const spec = { kind: 'volume.import', title, targets: [refOf('pools', pool)], requestor: requestor.name }
      return await core.tasks.start({ ...spec, cancellable: true }, async task => {
        for (const [done, volume] of wanted.entries()) {
          task.signal.throwIfAborted()
          task.log(`Importing ${volume.name}`)
          await take(poolId, others, volume)
          task.progress(done + 1, wanted.length)
        }
      })
    },
  }
}

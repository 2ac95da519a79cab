import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { refusedOnWitness } from '../../core/api/roles.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { refuseMismatch } from '../encryption/encryption.rules.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import type { PoolDisks } from '../storage.schema.ts'
import type { PoolTypes } from '../types/pool.types.ts'
import { sourceOf } from '../types/source.rules.ts'
import { refuseMixing } from './pool.mixing.ts'
import type { PoolPeers } from './pool.peers.ts'

/** Adds more disks of their host to pools, while they are in use. */
export const createPoolGrowth =
  (context: StorageContext, types: PoolTypes, peers?: PoolPeers) =>
  async (id: string, { disks, passphrase, allowMixedDisks }: PoolDisks, requestor: Requestor): Promise<Task> => {
    const { core, pools, records } = context
    if (core.roles.isWitness(core.hostId)) throw refusedOnWitness()
    const pool = await records.pools.require(id)
    const { source, type } = sourceOf(types, pool)
    if (source === undefined || type?.addDisks === undefined)
      throw new ApiError(
        'illegal_state',
        `Disks cannot be added to "${pool.name}": its pool type does not support that.`,
      )
    refuseLocked(context, refOf('pools', pool))
    refuseMismatch(source, passphrase)
    if (passphrase !== undefined) {
      await pools.usable(id)
      // The new disks get the passphrase of the others.
      await type.keys?.(pool, source)?.verify(passphrase)
    }
    if (!allowMixedDisks && source.type === 'ceph' && source.disks !== undefined)
      await refuseMixing(peers, [{ hostId: core.hostId, disks }], (await type.cluster?.(pool, source))?.disks)
    const title = `Add disks to ${pool.name}`
    const spec = { kind: 'pool.add-disks', title, targets: [refOf('pools', pool)], requestor: requestor.name }
    return await core.tasks.start(spec, async task => {
      const grown = await type.addDisks?.(pool, source, disks, { ...task, secret: passphrase })
      const how = { ofAnyHost: pool.config.shared === true }
      // Another host may have changed it in the meantime.
      if (!isDeepStrictEqual(grown, source))
        await records.pools.update(id, ({ config }) => ({ config: { ...config, source: grown } }), undefined, how)
      await pools.refresh(id)
      core.events.resource('pools', id, 'updated')
    })
  }

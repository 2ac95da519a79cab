import { ApiError, notFound } from '../../../core/api/errors.ts'
import type { Core } from '../../../core/api/ports.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { changedMeanwhile, transact } from '../../../core/kinds/transaction.ts'
import type { PoolFence, PoolFencePort } from '../../../storage/fencing/fence.port.ts'
import { poolKind } from '../../../storage/storage.kind.ts'
import { memberStore } from '../../membership/member.store.ts'
import { messageOf } from '../bmc/bmc.context.ts'
import { REGISTERING } from './registration.ts'
import type { PoolFencing, PoolFencingSettings } from './storage-fencing.schema.ts'
import { registrationId, storageFencingStore } from './storage-fencing.store.ts'

export interface StorageFencingService {
  /** The pools whose type supports fencing. */
  list(): Promise<PoolFencing[]>
  get(poolId: string): Promise<PoolFencing>
  /** Throws `illegal_state` when the storage does not support it. The hosts follow within seconds. */
  set(poolId: string, settings: PoolFencingSettings): Promise<PoolFencing>
}

export function createStorageFencingService(
  core: Pick<Core, 'hostId' | 'roles' | 'store'>,
  storage: PoolFencePort,
): StorageFencingService {
  const { settings, registrations, leases } = storageFencingStore(core.store)
  const pools = readKind(core.store, poolKind)
  const members = memberStore(core.store)

  const statusOf = async (hostId: string, poolId: string) => {
    const fenced = (await leases.get(hostId))?.value.revokedBy !== undefined
    const found = await registrations.get(registrationId(hostId, poolId))
    return { fenced, problem: found === undefined ? REGISTERING : found.value.problem }
  }
  const view = async (pool: { id: string; name: string }, { method }: PoolFence): Promise<PoolFencing> => {
    const enabled = await settings.has(pool.id)
    const users = enabled ? (await members.list()).filter(({ id }) => !core.roles.isWitness(id)) : []
    const hosts = await Promise.all(users.map(async ({ id, name }) => ({ id, name, ...(await statusOf(id, pool.id)) })))
    return { poolId: pool.id, poolName: pool.name, method, enabled, hosts }
  }

  const find = async (poolId: string) => {
    const [pool, fence] = [await pools.get(poolId), await storage.fenceOf(poolId)]
    if (pool?.phase !== 'ready') throw notFound('pool', poolId)
    if (fence === undefined) throw new ApiError('illegal_state', 'Only shared disk and Ceph pools support fencing.')
    return { pool, fence }
  }

  const enable = async ({ id, revision }: { id: string; revision: number }, fence: PoolFence) => {
    if ((await members.list()).length === 0) throw new ApiError('illegal_state', 'This host is not in a cluster yet.')
    if (core.roles.isWitness(core.hostId))
      throw new ApiError('illegal_state', 'A witness cannot test the storage. Enable this on another host.')
    await fence.check().catch(cause => {
      throw new ApiError('illegal_state', messageOf(cause), { cause })
    })
    const steps = [pools.unchanged(id, revision), settings.putting(id, {})]
    if ((await transact(core.store, steps)) === undefined) throw changedMeanwhile()
  }

  return {
    async list() {
      const items: PoolFencing[] = []
      for (const pool of await pools.list()) {
        const fence = pool.phase === 'ready' ? await storage.fenceOf(pool.id) : undefined
        if (fence !== undefined) items.push(await view(pool, fence))
      }
      return items
    },
    async get(poolId) {
      const { pool, fence } = await find(poolId)
      return await view(pool, fence)
    },
    async set(poolId, { enabled }) {
      const { pool, fence } = await find(poolId)
      if (enabled !== (await settings.has(poolId))) await (enabled ? enable(pool, fence) : settings.delete(poolId))
      return await view(pool, fence)
    },
  }
}

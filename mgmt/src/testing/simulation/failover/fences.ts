import { setTimeout as delay } from 'node:timers/promises'
import type { FencedStorage } from '../../../cluster/failover/storage/storage-fencing.context.ts'
import type { PoolFence } from '../../../storage/fencing/fence.port.ts'
import type { FenceMethod } from '../../../storage/fencing/fence.schema.ts'
import { world } from '../machines.ts'
import type { Computer, Storage } from './computer.ts'
import { POOL_ID, poolOf } from './pools.ts'

const LATENCY_MS = { quick: 200, slow: 8_000, failing: 200 }

/** The fence of the first pool. */
export interface SimulatedPool {
  readonly method: FenceMethod
  readonly storage: Storage
  behaviour: keyof typeof LATENCY_MS
  /** VMs that also have a disk in a pool without fencing. */
  readonly uncovered: Set<string>
}

export function simulatedFences(computer: Computer, pool: SimulatedPool | undefined): FencedStorage {
  const disksOf = async (volumeId: string) =>
    [poolOf(volumeId), ...(pool?.uncovered.has(volumeId) ? ['nfs'] : [])].map(poolId => ({ volumeId, poolId }))
  if (pool === undefined) return { fenceOf: async () => undefined, disksOf }
  const { method, storage } = pool
  const send = async <T>(command: () => T): Promise<T> => {
    await delay(world.random.below(LATENCY_MS[pool.behaviour]))
    if (computer.lostPools.has(POOL_ID) || pool.behaviour === 'failing')
      throw new Error('The storage is not responding.')
    const result = command()
    await delay(world.random.below(LATENCY_MS[pool.behaviour]))
    return result
  }
  const isRegistered = () => !storage.revoked.has(computer.id)
  const common = {
    method,
    check: async () => {},
    revoke: (keys: readonly string[]) =>
      send(() => {
        if (!isRegistered()) throw new Error('The disk has kept the key of the host.')
        for (const key of keys) storage.revoked.add(key)
      }),
  }
  const fence: PoolFence =
    method === 'ceph-blocklist'
      ? { ...common, keys: async () => [...computer.clients].map(([volumeId, key]) => ({ volumeId, key })) }
      : {
          ...common,
          keys: async () => [{ key: computer.id }],
          reservations: {
            paths: async () => ['sda'],
            isRegistered: () => send(isRegistered),
            register: () => send(() => storage.admit([computer.id])),
            reserve: async () => [],
            release: () => send(() => storage.admit([...storage.revoked])),
          },
        }
  return { fenceOf: async () => fence, disksOf }
}

/** Maps the image of a VM, unless its device works. */
export function mapImage(computer: Computer, { method, storage }: SimulatedPool, vmId: string): void {
  const client = computer.clients.get(vmId)
  if (method === 'ceph-blocklist' && (client === undefined || storage.revoked.has(client)))
    computer.clients.set(vmId, `${computer.address}:0/${world.random.below(2 ** 30)}`)
}

import type { PoolAccess, PoolAccessPort } from '../../../storage/storage.port.ts'
import { world } from '../machines.ts'
import type { Computer } from './computer.ts'

/** The pool that can have a fence. Each VM has a volume with its own id. */
export const POOL_ID = '00000003-0000-4000-8000-000000000001'
export const OTHER_POOL_ID = '00000003-0000-4000-8000-000000000002'
export const POOL_IDS = [POOL_ID, OTHER_POOL_ID]

/** The ids of the VMs in the other pool begin with this number. */
export const OTHER_VMS = 4
export const poolOf = (vmId: string): string => (vmId[7] === String(OTHER_VMS) ? OTHER_POOL_ID : POOL_ID)

/** What a service knows of its pools. As the real one, it notices a loss after 6 to 10 s, and a return within 4 s. */
export function watchPools(computer: Computer, changed: () => void): PoolAccessPort & { check(): void } {
  let pools = POOL_IDS.map((id, index): PoolAccess => ({ id, name: `pool-${index + 1}`, status: 'connecting' }))
  const statusOf = (id: string) => (computer.lostPools.has(id) ? 'offline' : 'online')
  return {
    sharedPools: () => pools,
    check() {
      for (const { id } of pools.filter(pool => pool.status !== statusOf(pool.id))) {
        const status = statusOf(id)
        const note = () => {
          if (status !== statusOf(id)) return
          pools = pools.map(pool => (pool.id === id ? { ...pool, status } : pool))
          changed()
        }
        setTimeout(note, world.random.below(4_000) + (status === 'offline' ? 6_000 : 0))
      }
    },
  }
}

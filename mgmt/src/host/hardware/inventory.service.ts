import { cachedByKey } from '../../core/lib/cached.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { InventoryDriver } from './inventory.driver.ts'
import type { Inventory } from './inventory.schema.ts'

/** The hardware is read at most this often. */
const MAX_AGE_MS = 10_000

export interface InventoryService {
  /** Throws `not_found`, `unavailable`. */
  get(hostId: string): Promise<Inventory>
  /** Reads the hardware again, after it was changed. */
  forget(hostId: string): void
}

export function createInventoryService(driver: InventoryDriver, hosts: HostPort): InventoryService {
  const latest = cachedByKey(async (hostId): Promise<Inventory> => {
    const found = await driver.collect(hostId)
    return { collectedAt: new Date().toISOString(), ...found }
  }, MAX_AGE_MS)

  return {
    async get(hostId) {
      requireHost(hosts, hostId)
      return await latest(hostId)
    },
    forget: latest.forget,
  }
}

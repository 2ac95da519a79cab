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

export function createInventoryService(
  driver: InventoryDriver,
  hosts: HostPort,
  { maxAgeMs = MAX_AGE_MS, now = Date.now } = {},
): InventoryService {
  const latest = new Map<string, { at: number; inventory: Promise<Inventory> }>()

  const collect = async (hostId: string): Promise<Inventory> => {
    const found = await driver.collect(hostId)
    return { collectedAt: new Date(now()).toISOString(), ...found }
  }

  return {
    async get(hostId) {
      requireHost(hosts, hostId)
      const current = latest.get(hostId)
      if (current !== undefined && now() - current.at < maxAgeMs) return await current.inventory
      const inventory = collect(hostId)
      latest.set(hostId, { at: now(), inventory })
      // A failure is not cached.
      inventory.catch(() => latest.delete(hostId))
      return await inventory
    },
    forget: hostId => void latest.delete(hostId),
  }
}

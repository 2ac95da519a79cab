import { cachedByKey } from '../../core/lib/cached.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { ComponentHealth } from './component-health.schema.ts'
import type { ComponentDriver } from './inventory.driver.ts'

const MINUTE_MS = 60_000

/** Throws `not_found`. */
export type ReadComponentHealth = (hostId: string) => Promise<ComponentHealth>

/** A source that fails keeps its last readings: otherwise a silent BMC would resolve the alert for a dead fan. */
function keepingLast<Item>(source: string, read: (hostId: string) => Promise<Item[]>, maxAgeMs: number) {
  const last = new Map<string, Item[]>()
  const current = cachedByKey(read, maxAgeMs)
  return async (hostId: string) => {
    const unreadable: ComponentHealth['unreadable'] = []
    try {
      last.set(hostId, await current(hostId))
    } catch (error) {
      unreadable.push({ source, reason: error instanceof Error ? error.message : String(error) })
    }
    return { items: last.get(hostId) ?? [], unreadable }
  }
}

export function componentHealthReader(driver: ComponentDriver, hosts: HostPort): ReadComponentHealth {
  const readSensors = keepingLast('BMC sensors', driver.bmcSensors, MINUTE_MS)
  const readErrors = keepingLast('memory error counters', driver.memoryErrors, 0)
  const readDisks = keepingLast('RAID disks', driver.raidDisks, 60 * MINUTE_MS)
  return async hostId => {
    requireHost(hosts, hostId)
    const [sensors, errors, disks] = await Promise.all([readSensors(hostId), readErrors(hostId), readDisks(hostId)])
    const unreadable = [sensors, errors, disks].flatMap(each => each.unreadable)
    return { bmcSensors: sensors.items, memoryErrors: errors.items, raidDisks: disks.items, unreadable }
  }
}

import type { Space } from '../../storage.driver.ts'

/** Where the copies of a pool are stored, and how much fits there. Pure. */

export type Rule = { name: string; domain: 'host' | 'osd' } | { name: string; steps: readonly string[] }

const BY_HOST = { name: 'by-host', domain: 'host' } as const
const BY_DISK = { name: 'by-disk', domain: 'osd' } as const
/**
 * Both hosts, then up to two disks in each, of which the first three are used: no host has all copies. CRUSH draws by
 * size, and needs many tries to find a small host beside a large one.
 */
export const TWO_HOSTS = {
  name: 'two-hosts',
  steps: ['set_choose_tries 500', 'take default', 'choose firstn 2 type host', 'choose firstn 2 type osd', 'emit'],
} as const

/** The CRUSH rule that spreads the copies over as many hosts as possible. */
export function ruleFor(copies: number, hosts: number): Rule {
  if (copies === 1 || hosts < 2) return BY_DISK
  return hosts >= copies ? BY_HOST : TWO_HOSTS
}

/** Ceph's full ratio: writes are blocked when a disk reaches it. */
const FULL = 0.95
/** A change of the placement must leave the disks below this share. */
const MAX_USED = 0.8

export interface PlacedDisk {
  host: string | undefined
  isIn: boolean
  weightBytes?: number
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0)

/** The sizes of the disks of each host. */
export const byHost = (disks: readonly PlacedDisk[]): number[][] =>
  [...Map.groupBy(disks, ({ host }) => host).values()].map(own => own.map(({ weightBytes = 0 }) => weightBytes))

/** The most data that disks can hold under a rule: a small host limits it when it has to store a copy of everything. */
export function usableCapacity(rule: string, copies: number, disks: readonly PlacedDisk[]): number {
  const hosts = byHost(disks.filter(({ isIn }) => isIn))
  const sizes = hosts.map(sum).sort((a, b) => a - b)
  const total = sum(sizes)
  if (rule === BY_HOST.name && hosts.length >= copies) {
    // Each of the largest hosts holds one copy at most: the others have to hold the rest.
    const without = (largest: number) => sum(sizes.slice(0, sizes.length - largest)) / (copies - largest)
    return Math.min(...Array.from({ length: copies }, (_, largest) => without(largest)))
  }
  if (rule !== TWO_HOSTS.name || hosts.length !== 2) return total / copies
  // The host that is chosen first, by its size, gets two copies, unless it has one disk.
  const copiesOn = (own: readonly number[]) => {
    if (own.length === 1) return 1
    return hosts.some(other => other.length === 1) ? 2 : 1 + sum(own) / total
  }
  return Math.min(...hosts.map(own => sum(own) / copiesOn(own)))
}

/** Whether data of this size can be stored in this number of copies, with room to spare. */
export const fits = (storedBytes: number, copies: number, disks: readonly PlacedDisk[]): boolean =>
  storedBytes <= MAX_USED * usableCapacity(ruleFor(copies, byHost(disks).length).name, copies, disks)

/** Space for volumes on disks of equal use, when everything is stored in this number of copies. */
export function spaceIn(raw: { totalBytes: number; availableBytes: number }, copies: number): Space {
  const capacityBytes = Math.floor((raw.totalBytes * FULL) / copies)
  const reserved = raw.totalBytes * (1 - FULL)
  return { capacityBytes, availableBytes: Math.max(0, Math.floor((raw.availableBytes - reserved) / copies)) }
}

export interface Usage {
  raw: { totalBytes: number; availableBytes: number }
  pool: { storedBytes: number; availableBytes: number; quotaBytes: number } | undefined
  copies: number
  rule: string
  isShortOfSpace: boolean
  disks: readonly PlacedDisk[]
}

/**
 * The space of a pool. Ceph's figure follows the fullest disk, but assumes that all fill at the same rate. In a managed
 * cluster, the CRUSH rule predicts when they will not.
 */
export function spaceOf({ raw, pool, copies, rule, isShortOfSpace, disks }: Usage, isManaged: boolean): Space {
  // Ceph also reports no free space until its manager has calculated that for a new pool or rule.
  if (pool === undefined || (pool.availableBytes === 0 && !isShortOfSpace)) return spaceIn(raw, copies)
  const { storedBytes, quotaBytes } = pool
  const limits = [isManaged ? FULL * usableCapacity(rule, copies, disks) : 0, quotaBytes].filter(limit => limit > 0)
  const free = Math.min(pool.availableBytes, ...limits.map(limit => limit - storedBytes))
  const availableBytes = Math.max(0, Math.floor(free))
  return { capacityBytes: storedBytes + availableBytes, availableBytes }
}

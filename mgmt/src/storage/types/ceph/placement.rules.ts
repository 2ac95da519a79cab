import type { Space } from '../../storage.driver.ts'

/** Where the copies of a pool are stored, and how much fits there. Pure. */

export interface PlacedDisk {
  host: string | undefined
  zone?: string | undefined
  isIn: boolean
  weightBytes?: number
}

/** A CRUSH rule. It puts one copy into each `domain`, or two if it has `steps`. */
export interface Rule {
  name: string
  domain: 'osd' | 'host' | 'zone'
  steps?: readonly string[]
}

/** CRUSH draws by size, and needs many tries to find a small host beside a large one. */
const inPairs = (name: string, domain: Rule['domain'], within: string): Rule => ({
  name,
  domain,
  steps: ['set_choose_tries 500', 'take default', `choose firstn 2 type ${domain}`, within, 'emit'],
})
const BY_DISK: Rule = { name: 'by-disk', domain: 'osd' }
const BY_HOST: Rule = { name: 'by-host', domain: 'host' }
const BY_ZONE: Rule = { name: 'by-zone', domain: 'zone' }
const TWO_HOSTS = inPairs('two-hosts', 'host', 'choose firstn 2 type osd')
const TWO_ZONES = inPairs('two-zones', 'zone', 'chooseleaf firstn 2 type host')
/** For a zone with a single host. */
const TWO_ZONES_BY_DISK = inPairs('two-zones-by-disk', 'zone', 'choose firstn 2 type osd')

export const ruleNamed = (name: string | undefined): Rule =>
  [BY_HOST, BY_ZONE, TWO_HOSTS, TWO_ZONES, TWO_ZONES_BY_DISK].find(rule => rule.name === name) ?? BY_DISK

export const grouped = <Disk extends PlacedDisk>(disks: readonly Disk[], by: 'host' | 'zone'): Disk[][] => [
  ...Map.groupBy(disks, disk => disk[by]).values(),
]
export const hostsOf = (disks: readonly PlacedDisk[]): string[] =>
  [...new Set(disks.flatMap(({ host }) => host ?? []))].sort()

/** The hosts of each zone. Zones count when every host has one, and when they say more than the hosts do. */
export function zonesOf(disks: readonly PlacedDisk[]): string[][] {
  const placed = disks.filter(({ host }) => host !== undefined)
  const zones = grouped(placed, 'zone').map(hostsOf).sort()
  const count = placed.every(({ zone }) => zone !== undefined) && zones.length > 1
  return count && zones.some(hosts => hosts.length > 1) ? zones : []
}

/** The CRUSH rule that keeps the copies as far apart as possible. */
export function ruleFor(copies: number, disks: readonly PlacedDisk[]): Rule {
  const [hosts, zones] = [hostsOf(disks).length, zonesOf(disks)]
  // A host that has lost its partner keeps two of four copies until that is replaced.
  if (copies === 1 || (hosts < 2 && copies < 4)) return BY_DISK
  if (zones.length >= copies) return BY_ZONE
  if (zones.length > 0) return zones.every(each => each.length > 1) ? TWO_ZONES : TWO_ZONES_BY_DISK
  return hosts >= copies ? BY_HOST : TWO_HOSTS
}

export const NEEDS_PAIRS = 'Four copies require at least two hosts or zones, with two disks in each.'

/** Whether the rule for four copies would find too few disks for some data. */
export function lacksPairs(copies: number, disks: readonly PlacedDisk[]): boolean {
  const { domain, steps } = ruleFor(copies, disks)
  if (copies < 4 || steps === undefined || domain === 'osd') return false
  const groups = grouped(disks, domain)
  return groups.length < 2 || groups.some(own => own.length < 2)
}

/** Ceph's `min_size`: writes continue while this many copies are available. */
export const minCopies = (copies: number): number => Math.ceil(copies / 2)

/** Ceph's full ratio: writes are blocked when a disk reaches it. */
const FULL = 0.95
/** A change of the placement must leave the disks below this share. */
const MAX_USED = 0.8

const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0)

const sizesOf = (disks: readonly PlacedDisk[]) => disks.map(({ weightBytes = 0 }) => weightBytes)

/** The most data that disks can hold under a rule: a small host or zone limits it when it has to store everything. */
export function usableCapacity(rule: string, copies: number, all: readonly PlacedDisk[]): number {
  const { domain, steps } = ruleNamed(rule)
  const disks = all.filter(({ isIn }) => isIn)
  const total = sum(sizesOf(disks))
  if (domain === 'osd') return disks.length < copies ? total / copies : capacityOf(sizesOf(disks), copies)
  const groups = grouped(disks, domain)
  const sizes = groups.map(own => sum(sizesOf(own)))
  if (steps === undefined) return groups.length < copies ? total / copies : capacityOf(sizes, copies)
  const places = groups.map(own =>
    rule === TWO_ZONES.name ? grouped(own, 'host').map(each => sum(sizesOf(each))) : sizesOf(own),
  )
  if (copies === 4 && groups.length > 0)
    return capacityOf(
      places.map(own => capacityOf(own, 2)),
      2,
    )
  if (groups.length !== 2) return total / copies
  // Of three copies, the group that is chosen first, by its size, gets two, unless it has one disk.
  const copiesOn = (own: readonly number[]) => {
    if (own.length === 1) return 1
    return places.some(other => other.length === 1) ? 2 : 1 + sum(own) / total
  }
  return Math.min(...places.map(own => sum(own) / copiesOn(own)))
}

/** Each of the largest places holds one copy at most: the others have to hold the rest. */
function capacityOf(sizes: readonly number[], wanted: number): number {
  const [falling, copies] = [sizes.toSorted((a, b) => b - a), Math.min(wanted, sizes.length)]
  return Math.min(...Array.from({ length: copies }, (_, largest) => sum(falling.slice(largest)) / (copies - largest)))
}

/** The space for volumes in a new pool. */
export const usableBytes = (copies: number, disks: readonly PlacedDisk[]): number =>
  Math.floor(FULL * usableCapacity(ruleFor(copies, disks).name, copies, disks))

/** Whether data of this size can be stored in this number of copies, with room to spare. */
export const fits = (storedBytes: number, copies: number, disks: readonly PlacedDisk[]): boolean =>
  !lacksPairs(copies, disks) && storedBytes <= MAX_USED * usableCapacity(ruleFor(copies, disks).name, copies, disks)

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

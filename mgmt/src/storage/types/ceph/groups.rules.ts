import { grouped, type PlacedDisk, ruleNamed, usableCapacity } from './placement.rules.ts'

/** The number of placement groups of a pool ([ADR 203](../../../../../adr/0203-ceph-follows-its-disks.md)). Pure. */

export const MIN_GROUPS = 32
/** Ceph's recommendation for the average disk. */
const PER_DISK = 100
/** The busiest disk gets at most so many. Above `TOO_MANY`, the pool merges groups. */
const BUSIEST = 200
const TOO_MANY = 300

const weightOf = (disks: readonly PlacedDisk[]) => disks.reduce((sum, { weightBytes = 0 }) => sum + weightBytes, 0)

/** The share of all groups on the busiest disk. That is a large disk, or one of a host that needs a copy of everything. */
function busiestShare(rule: string, copies: number, disks: readonly PlacedDisk[]): number {
  const { domain, steps } = ruleNamed(rule)
  const capacity = usableCapacity(rule, copies, disks)
  const places = domain === 'osd' ? disks.map(disk => [disk]) : grouped(disks, domain)
  const shares = places.flatMap(own => {
    const full = Math.max(capacity, weightOf(own) / (steps === undefined ? 1 : 2))
    return own.map(disk => weightOf([disk]) / full || 0)
  })
  return Math.min(1, Math.max(...shares))
}

/** The number for these disks. Fewer groups than the `current` ones move data for no gain, unless a disk is overloaded. */
export function groupsFor(rule: string, copies: number, disks: readonly PlacedDisk[], current = MIN_GROUPS): number {
  const share = busiestShare(rule, copies, disks)
  const ideal = Math.min((PER_DISK * disks.length) / copies, BUSIEST / share)
  const wanted = Math.max(MIN_GROUPS, 2 ** Math.floor(Math.log2(ideal)))
  return wanted > current || current * share > TOO_MANY ? wanted : current
}

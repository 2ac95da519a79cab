import type { CephTolerance } from './cluster.schema.ts'
import { grouped, hostsOf, minCopies, type PlacedDisk, type Rule, ruleFor, zonesOf } from './placement.rules.ts'

/** Which hosts run monitors, and what a pool survives with them. Pure. */

/** The hosts on each side of a pool on two hosts or in two zones, which needs a witness; otherwise undefined. */
export function sidesOf(disks: readonly PlacedDisk[]): string[][] | undefined {
  const zones = zonesOf(disks)
  const sides = zones.length > 0 ? zones : hostsOf(disks).map(host => [host])
  return sides.length === 2 ? sides : undefined
}

/**
 * The hosts that should run a monitor. Quorum needs a majority, so two are worse than one. Each host decides for itself
 * and has to get the same result: existing monitors stay, and hosts with online disks come next.
 */
export function wantedMonitors(
  disks: readonly (PlacedDisk & { isUp?: boolean })[],
  current: readonly string[],
  witness: string | undefined,
): string[] {
  const up = hostsOf(disks.filter(({ isUp }) => isUp))
  const rank = (host: string) => (current.includes(host) ? 0 : up.includes(host) ? 1 : 2)
  const best = (hosts: readonly string[], count: number) => hosts.toSorted((a, b) => rank(a) - rank(b)).slice(0, count)
  const [hosts, zones, sides] = [hostsOf(disks), zonesOf(disks), sidesOf(disks)]
  if (sides !== undefined && witness !== undefined) {
    const count = Math.min(2, ...sides.map(side => side.length))
    return [...sides.flatMap(side => best(side, count)), witness]
  }
  const candidates = zones.length < 3 ? hosts : zones.flatMap(zone => best(zone, 1))
  return best(candidates, hosts.length < 3 ? 1 : 3)
}

/** The monitor to remove next. They go one at a time, and only while all that stay are in the quorum. */
export function spareMonitor(
  wanted: readonly string[],
  { monitors, quorum }: { monitors: readonly string[]; quorum: readonly string[] },
): string | undefined {
  const [spare] = quorum.filter(name => !wanted.includes(name)).sort()
  const keepsQuorum = 2 * (quorum.length - 1) > monitors.length - 1
  return keepsQuorum && wanted.length > 0 && wanted.every(name => quorum.includes(name)) ? spare : undefined
}

/** The largest part that can fail, whichever one it is, while VMs keep writing. */
export function toleranceOf(
  copies: number,
  disks: readonly PlacedDisk[],
  monitors: readonly string[],
  { domain, steps }: Rule = ruleFor(copies, disks),
): CephTolerance {
  if (copies === 1) return 'none'
  const survives = (part: 'host' | 'zone', copiesThere: number) => {
    const groups = grouped(disks, part).map(hostsOf)
    const keepsQuorum = (lost: string[]) => 2 * monitors.filter(name => lost.includes(name)).length < monitors.length
    return groups.length > 1 && copies - copiesThere >= minCopies(copies) && groups.every(keepsQuorum)
  }
  const inDomain = steps === undefined ? 1 : 2
  if (domain === 'zone' && survives('zone', inDomain)) return 'zone'
  const onHost = steps?.some(step => step.endsWith('type osd')) ? 2 : 1
  return domain !== 'osd' && survives('host', onHost) ? 'host' : 'disk'
}

/** A zone is the hosts that fail together, and exists as long as a host has its name. Pure. */

export interface InZone {
  readonly zone?: string | undefined
}

/** The zones of these hosts, sorted by name. */
export const zonesOf = (hosts: readonly InZone[]): string[] =>
  [...new Set(hosts.flatMap(({ zone }) => zone ?? []))].sort()

/** The zone that a user means. Case is ignored, as in other names. */
export const findZone = (name: string, hosts: readonly InZone[]): string | undefined =>
  zonesOf(hosts).find(zone => zone.toLowerCase() === name.toLowerCase())

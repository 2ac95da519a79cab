import type { PoolTypeOptions } from '../pool.types.ts'
import { nameOfHost } from './ceph.rules.ts'
import type { PlacedDisk } from './placement.rules.ts'

/** The hosts that may be part of a Ceph cluster. */
export interface Members {
  hostIds(): readonly string[]
  responds(hostId: string): Promise<boolean>
}

export interface Topology extends Members {
  /** The names in Ceph of the witnesses that can run a monitor. */
  witnesses(): string[]
  /** The same disks in the zones that their hosts have now. Those of a former member keep theirs. */
  withZones<Disk extends PlacedDisk>(disks: readonly Disk[]): Disk[]
}

export const memberNamed = ({ hostIds }: Pick<Members, 'hostIds'>, name: string | undefined): string | undefined =>
  hostIds().find(id => nameOfHost(id) === name)

/** Zones share their names in CRUSH with hosts and its root. */
const bucketOf = (zone: string | undefined) => zone && `zone-${zone}`

export function cephTopology(options: Pick<PoolTypeOptions, 'hostId' | 'peers' | 'roles'>): Topology {
  const { hostId, peers, roles } = options
  const members: Members = {
    hostIds: () => peers.hostIds(),
    responds: async id => id === hostId || (await peers.responds(id)),
  }
  return {
    ...members,
    witnesses: () => peers.hostIds().filter(roles.isWitness).map(nameOfHost).sort(),
    withZones: disks =>
      disks.map(disk => {
        const id = memberNamed(members, disk.host)
        return id === undefined ? disk : { ...disk, zone: bucketOf(roles.zoneOf(id)) }
      }),
  }
}

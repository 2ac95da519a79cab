import { formerPoolOf } from '../../encryption/source.rules.ts'
import { isSharedDisk } from '../shared-disk/shared-disk.rules.ts'
import { PoolSource } from '../source.schema.ts'
import { ownersIn, placeOf } from './lvm-thin.rules.ts'
import type { FoundGroup } from './volume-group.driver.ts'
import type { HostVolumeGroup } from './volume-group.schema.ts'

/** The other hosts and pools that this host knows. */
export interface Known {
  hosts: readonly { id: string; name: string; isRunning: boolean; isMember: boolean }[]
  /** The pools of all hosts of the cluster. */
  pools: readonly { id: string }[]
}

function problemOf({ missingDisks }: FoundGroup, owner: HostVolumeGroup['owner']): string | null {
  if (missingDisks > 0) return 'A disk of this volume group is missing.'
  if (owner === null) return null
  const name = owner.hostName === null ? 'another host' : `the host "${owner.hostName}"`
  return owner.isRunning
    ? `It belongs to ${name}, which is running. Remove the pool there first.`
    : `It was last used by ${name}. Release it if that host no longer uses it.`
}

/** The view of a volume group for the host `hostId`. */
export function describeGroup(group: FoundGroup, hostId: string, { hosts, pools }: Known): HostVolumeGroup {
  const { name, sizeBytes, freeBytes, disks, volumes } = group
  const owners = (group.isClaimed ? ownersIn(group.tags, hostId) : []).map(owner => {
    const known = hosts.find(({ id }) => id === owner.hostId)
    // A pool that was removed while its disks were disconnected has left its tag there.
    const isLeft = known?.isMember === true && !pools.some(({ id }) => id === owner.poolId)
    const hostName = known?.name ?? owner.hostName ?? null
    return { hostId: owner.hostId, hostName, isRunning: known?.isRunning === true && !isLeft }
  })
  // A running owner decides which actions are possible.
  const owner = owners.find(({ isRunning }) => isRunning) ?? owners[0] ?? null
  return {
    name,
    sizeBytes,
    freeBytes,
    disks: disks.map(({ path }) => path),
    owner,
    problem: problemOf(group, owner),
    thinPools: volumes
      .filter(({ isThinPool }) => isThinPool)
      .map(pool => ({
        name: pool.name,
        sizeBytes: pool.sizeBytes,
        volumes: volumes.filter(each => each.pool === pool.name).length,
      })),
    otherVolumes: volumes.filter(({ isThinPool, pool }) => !isThinPool && pool === undefined).length,
    ...(isSharedDisk(group) && { isSharedDisk: true }),
  }
}

interface KnownPool {
  id: string
  config?: { source?: { type: string } | undefined }
}

/** Whether a group can contain another pool: not those that were created for one of `pools`, or for Ceph. */
export function isOffered({ name, isClaimed }: FoundGroup, pools: readonly KnownPool[]): boolean {
  const own = pools.find(pool => {
    const formerPool = formerPoolOf(PoolSource.safeParse(pool.config?.source).data)
    return placeOf(pool, { type: 'lvm-thin', formerPool }).group === name
  })
  if (own?.config?.source?.type === 'shared-disk') return false
  return isClaimed || !(name.startsWith('ceph-') || own !== undefined)
}

import { hostname } from 'node:os'
import { ApiError } from '../../../core/api/errors.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import type { Disk } from '../../disks/disk.rules.ts'
import { isSeenByOthers } from '../../disks/transport.rules.ts'
import type { PoolRef } from '../pool.types.ts'
import { hostTag, hostTagIn, ownersIn, tagsOfOtherHosts } from './lvm-thin.rules.ts'

function claimed(group: string, tag: string): ApiError {
  const name = ownersIn([tag], '')[0]?.hostName
  return new ApiError(
    'in_use',
    `The volume group "${group}" belongs to ${name ? `the host "${name}"` : 'another host'}, and using it from two hosts would corrupt it. ` +
      'If that host no longer uses it, release it under "Create pool", "LVM-thin", "Existing".',
  )
}

export interface GroupClaims {
  /** Whether another host has claimed the group. */
  isOthers(group: lvm.VolumeGroup): Promise<boolean>
  /** Throws `in_use` for a group that another host has claimed. */
  refuseClaimed(group: lvm.VolumeGroup): Promise<void>
  /** Assigns a group to this host, before anything else is written to it. Throws `in_use`. */
  claim(group: lvm.VolumeGroup, pool: PoolRef): Promise<void>
  /**
   * Claims a group again that has lost the tag of this host: LVM on another one may have overwritten it with its older
   * copy of the metadata. Throws `in_use` when it belongs to that host now.
   */
  keep(group: lvm.VolumeGroup, pool: PoolRef): Promise<void>
  /** Allows other hosts to use the group when the pool is removed. */
  release(group: lvm.VolumeGroup, pool: PoolRef): Promise<void>
}

/**
 * Two hosts that use the same volume group corrupt LVM's metadata, and with it all volumes. Hosts that see the same SAN
 * disk need not know each other, so the owner, the first host, is recorded in the group itself.
 */
export function groupClaims(hostId: string, disksNow: () => Promise<readonly Disk[]>): GroupClaims {
  /**
   * Whether other hosts may see a disk of the group. A device that is not among the disks, such as an encrypted one,
   * may be on one.
   */
  const isWithinReach = async (group: lvm.VolumeGroup): Promise<boolean> => {
    const disks = await disksNow()
    return group.disks.some(({ path }) => {
      const disk = disks.find(each => [each, ...each.partitions, ...each.holders].some(part => part.path === path))
      return disk === undefined || isSeenByOthers(disk)
    })
  }

  const claimOf = async (group: lvm.VolumeGroup) => {
    const [tag] = tagsOfOtherHosts(group.tags, hostId)
    return tag !== undefined && (await isWithinReach(group)) ? tag : undefined
  }
  const refuseClaimed = async (group: lvm.VolumeGroup) => {
    const tag = await claimOf(group)
    if (tag !== undefined) throw claimed(group.name, tag)
  }

  /** Pools whose groups have a tag of this host. */
  const tagged = new Set<string>()
  const claim = async (group: lvm.VolumeGroup, pool: PoolRef) => {
    await refuseClaimed(group)
    if (hostTagIn(group.tags, hostId, pool.id) === undefined) {
      if (!(await isWithinReach(group))) return
      const own = hostTag(hostId, pool.id, hostname())
      await lvm.addTag(group.name, own)
      // Another host may have claimed it concurrently: then neither gets it.
      const { tags = [] } = (await lvm.readAllGroups()).find(({ name }) => name === group.name) ?? {}
      const [other] = tagsOfOtherHosts(tags, hostId)
      if (other !== undefined || !tags.includes(own)) {
        await lvm.removeTag(group.name, own)
        throw claimed(group.name, other ?? own)
      }
    }
    tagged.add(pool.id)
  }

  return {
    isOthers: async group => (await claimOf(group)) !== undefined,
    refuseClaimed,

    claim,
    async keep(group, pool) {
      if (tagged.has(pool.id) && hostTagIn(group.tags, hostId, pool.id) === undefined) await claim(group, pool)
    },

    async release(group, pool) {
      tagged.delete(pool.id)
      const own = hostTagIn(group.tags, hostId, pool.id)
      if (own !== undefined) await lvm.removeTag(group.name, own)
    },
  }
}

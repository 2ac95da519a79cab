import { inspectDisks } from '../../../../../installer/execute/serving.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { releaseLeftovers } from '../shared-disk/shared-disk.fence.ts'
import { groupClaims } from './lvm-thin.claim.ts'
import { tagsOfOtherHosts } from './lvm-thin.rules.ts'
import type { VolumeGroupDriver } from './volume-group.driver.ts'

/** The machine that this process runs on. */
export function createLvmGroups(hostId: string): VolumeGroupDriver {
  const claims = groupClaims(hostId, async () => (await inspectDisks()).disks)
  return {
    list: async () =>
      await Promise.all(
        (await lvm.readAllGroups()).map(async group => ({ ...group, isClaimed: await claims.isOthers(group) })),
      ),

    async release(name, tags) {
      const former = tagsOfOtherHosts(tags, hostId)
      if (former.length === 0) return
      await releaseLeftovers((await lvm.readAllGroups()).find(group => group.name === name)?.disks ?? [], hostId)
      await lvm.removeTag(name, ...former)
    },
  }
}

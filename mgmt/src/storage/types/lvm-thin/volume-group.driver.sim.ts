import { hostTag } from './lvm-thin.rules.ts'
import type { FoundGroup, VolumeGroupDriver } from './volume-group.driver.ts'

const GB = 1e9
const FORMER = { hostId: '0198c0de-0000-7000-8000-0000000000f1', poolId: '0198c0de-0000-7000-8000-0000000000f2' }

const thinPool = (name: string, sizeBytes: number) => ({ name, sizeBytes, pool: undefined, isThinPool: true })
const volume = (name: string, pool?: string) => ({ name, sizeBytes: 20 * GB, pool, isThinPool: false })

/** Left by the product that was previously installed on the host. */
const GUESTS = [volume('vm-100-disk-0', 'data'), { ...volume('vm-101-disk-0', 'data'), isOpen: true }]

export interface SimVolumeGroups extends VolumeGroupDriver {
  now(): readonly FoundGroup[]
  rename(group: string, from: string, to: string): void
}

/** One created by a user, and one on a storage system that another host has used. */
export function createSimGroups(): SimVolumeGroups {
  const groups: FoundGroup[] = [
    {
      name: 'vmdata',
      sizeBytes: 1000 * GB,
      freeBytes: 400 * GB,
      tags: [],
      missingDisks: 0,
      isClaimed: false,
      disks: [{ path: '/dev/sdx' }],
      volumes: [thinPool('data', 600 * GB), volume('backup'), ...GUESTS],
    },
    {
      name: 'limiquantix-0000000000f2',
      sizeBytes: 2000 * GB,
      freeBytes: 0,
      missingDisks: 0,
      isClaimed: true,
      disks: [{ path: '/dev/mapper/san1' }],
      tags: [hostTag(FORMER.hostId, FORMER.poolId, 'old-host')],
      volumes: [thinPool('pool', 2000 * GB), volume('a', 'pool'), volume('b', 'pool')],
    },
  ]
  return {
    now: () => groups,
    rename(name, from, to) {
      const group = groups.find(each => each.name === name)
      const renamed = group?.volumes.map(each => (each.name === from ? { ...each, name: to } : each))
      if (group && renamed) group.volumes = renamed
    },
    list: async () => structuredClone(groups),
    async release(name, former) {
      const group = groups.find(each => each.name === name)
      const tags = (group?.tags ?? []).filter(tag => !former.includes(tag))
      if (group) Object.assign(group, { tags, isClaimed: tags.length > 0 })
    },
  }
}

import type { HostVolumeGroup, PoolSource } from '../../../../mgmt/api-types.ts'
import { formatBytes, plural } from '../../util/units.ts'

type Place = { value: string; label: string; description: string; source: PoolSource }

/** A thin pool has at least this size. */
const MIN_BYTES = 2 ** 30

/** Locations for new pools: existing thin pools, and free space. */
export function placesIn(groups: readonly HostVolumeGroup[]): Place[] {
  return groups
    .filter(({ problem }) => problem === null)
    .flatMap(({ name: group, freeBytes, thinPools, ...more }) => [
      ...thinPools.map(({ name: thinPool, sizeBytes, volumes }) => ({
        value: `${group}/${thinPool}`,
        label: `${group}, thin pool ${thinPool}`,
        description: `${formatBytes(sizeBytes)}${volumes === 0 ? '' : `, with ${plural(volumes, 'volume')}, which are kept`}`,
        source: { type: 'lvm-thin' as const, group, thinPool },
      })),
      ...(more.isSharedDisk
        ? [
            {
              value: group,
              label: group,
              description: `${formatBytes(more.sizeBytes)}, with ${plural(more.otherVolumes, 'logical volume')}, which are kept`,
              source: { type: 'shared-disk' as const, group },
            },
          ]
        : []),
      ...(freeBytes < MIN_BYTES || more.isSharedDisk
        ? []
        : [
            {
              value: group,
              label: `${group}, free space`,
              description: `A new thin pool of ${formatBytes(freeBytes)}`,
              source: { type: 'lvm-thin' as const, group },
            },
          ]),
    ])
}

/** The content of a volume group, in words. */
export function contentsOf({ thinPools, otherVolumes }: HostVolumeGroup): string {
  const volumes = thinPools.reduce((sum, pool) => sum + pool.volumes, otherVolumes)
  return volumes === 0 ? 'no volumes' : plural(volumes, 'volume')
}

/** The question before a group is taken from another host. */
export function releaseQuestion(group: HostVolumeGroup) {
  const name = group.owner?.hostName
  const host = name ? `the host "${name}"` : 'another host'
  return {
    title: `Release ${group.name}?`,
    message:
      `It was last used by ${host}, and has ${contentsOf(group)}. Make sure that host is powered off or ` +
      'disconnected from the disks: if two hosts use the same volume group, all volumes in it are destroyed.',
    action: 'Release',
    typeName: group.name,
  }
}

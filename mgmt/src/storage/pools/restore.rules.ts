import type { HostDisk } from '../disks/disk.schema.ts'
import { formerPoolOf } from '../encryption/source.rules.ts'
import type { DiskSource } from '../types/disk/source.schema.ts'
import { placeOf } from '../types/lvm-thin/lvm-thin.rules.ts'
import type { LvmThinSource } from '../types/lvm-thin/source.schema.ts'
import type { HostVolumeGroup } from '../types/lvm-thin/volume-group.schema.ts'
import { groupOf } from '../types/shared-disk/shared-disk.rules.ts'
import type { PoolSource } from '../types/source.schema.ts'

/**
 * Finds the storage of a pool from a settings report. Disks are recognised by what is on them, because their names
 * differ between hosts. The result is always a source that reuses storage, never one that initialises it.
 */

export interface HostStorage {
  disks: readonly HostDisk[]
  groups: readonly HostVolumeGroup[]
}

export type Located = { source: PoolSource } | { obstacle: string; isAbsent?: true }

const absent = (what: string): Located => ({
  obstacle: `This host does not see ${what}. Connect the disks, or create a new pool.`,
  isAbsent: true,
})

/** The disks of an encrypted or mirrored pool, whose own content is hidden until it is added. */
const disksNaming = (poolId: string, { disks }: HostStorage) =>
  disks.filter(disk => (disk.formerMirroredPool ?? disk.formerEncryptedPool)?.id === poolId).map(({ id }) => id)

function locateDisk(poolId: string, source: DiskSource, storage: HostStorage): Located {
  const fileSystem = formerPoolOf(source) ?? poolId
  const found =
    source.encrypted || source.mirrored
      ? disksNaming(fileSystem, storage)
      : storage.disks.filter(({ formerPool }) => formerPool === fileSystem).map(({ id }) => id)
  const [disk, copy] = found
  if (disk !== undefined && source.mirrored) return { source: { ...source, disk, mirrorDisk: copy, fileSystem } }
  if (copy !== undefined) return { obstacle: `${found.join(' and ')} have copies of it. Disconnect all but one.` }
  if (disk !== undefined) return { source: { ...source, disk, fileSystem } }
  const owner = storage.disks.find(({ id }) => id === source.disk)?.poolOwner
  return owner
    ? { obstacle: `${source.disk}: ${owner.problem}` }
    : absent(`a disk with this pool (formerly ${source.disk})`)
}

function inGroup(source: PoolSource & { group: string }, { groups }: HostStorage): Located {
  const group = groups.find(({ name }) => name === source.group)
  if (group === undefined) return absent(`the volume group ${source.group}`)
  return group.problem === null ? { source } : { obstacle: `The volume group ${group.name}: ${group.problem}` }
}

function locateThinPool(poolId: string, source: LvmThinSource, storage: HostStorage): Located {
  if (source.encrypted || source.mirrored) {
    const formerPool = formerPoolOf(source) ?? poolId
    const disks = disksNaming(formerPool, storage)
    return disks.length > 0 ? { source: { ...source, disks, formerPool } } : absent('the disks of this pool')
  }
  // With both names, neither the group nor the thin pool is created or deleted.
  const { group, thinPool } = placeOf({ id: poolId }, source)
  return inGroup({ type: 'lvm-thin', group, thinPool }, storage)
}

export function locatePool(poolId: string, source: PoolSource, storage: HostStorage): Located {
  switch (source.type) {
    case 'nfs':
      return { source }
    case 'ceph':
      if (source.monitors !== undefined) return { source }
      return { obstacle: 'Ceph on the disks of hosts cannot be restored. Create a new pool, and restore its VMs.' }
    case 'disk':
      return locateDisk(poolId, source, storage)
    case 'lvm-thin':
      return locateThinPool(poolId, source, storage)
    case 'shared-disk': {
      if (!source.encrypted) return inGroup({ type: 'shared-disk', group: groupOf(poolId, source) }, storage)
      const formerPool = formerPoolOf(source) ?? poolId
      const [disk] = disksNaming(formerPool, storage)
      return disk === undefined ? absent('the disk of this pool') : { source: { ...source, disk, formerPool } }
    }
  }
}

/** Equal for pools on the same storage, whichever installation or restore has added them. */
export function storageKeyOf(poolId: string, source: PoolSource): string {
  switch (source.type) {
    case 'nfs':
      return `nfs ${source.server} ${source.path}`
    case 'ceph':
      return `ceph ${source.monitors?.toSorted().join() ?? poolId} ${source.pool}`
    case 'disk':
      return `disk ${formerPoolOf(source) ?? poolId}`
    case 'lvm-thin': {
      const { group, thinPool } = placeOf({ id: poolId }, source)
      return `lvm-thin ${group} ${thinPool}`
    }
    case 'shared-disk':
      return `shared-disk ${groupOf(poolId, source)}`
  }
}

import { ApiError } from '../../../core/api/errors.ts'
import { diskWithId, requireBlank } from '../../disks/disk.rules.ts'
import { simFence } from '../../fencing/fence.sim.ts'
import { hasFiles } from '../../storage.driver.ts'
import type { SimulatedDisks } from '../disk/pool.type.sim.ts'
import { withoutFiles } from '../lvm-thin/pool.type.sim.ts'
import { createSimType, type SimTypeOptions } from '../pool.type.sim.ts'
import type { PoolType } from '../pool.types.ts'
import { refuseLocal } from './shared-disk.rules.ts'
import type { SharedDiskSource } from './source.schema.ts'

/** Pools on the simulated disk of a storage system, which every simulated host has. */
export function createSimSharedDiskType(
  disks: SimulatedDisks,
  options: Pick<SimTypeOptions<SharedDiskSource>, 'root' | 'stepMs' | 'nameOf'>,
): PoolType<SharedDiskSource> {
  const type = createSimType<SharedDiskSource>({
    ...options,
    shared: true,
    capacityBytes: ({ disk = '' }) => diskWithId(disks.now(), disk)?.sizeBytes ?? 0,
    async check({ disk, group }) {
      if (disk === undefined) throw new ApiError('not_found', `No simulated disk has the volume group "${group}".`)
      refuseLocal(requireBlank(disks.now(), disk))
    },
    async reach({ disk = '' }) {
      if (diskWithId(disks.now(), disk) === undefined)
        throw new ApiError('unavailable', 'This host cannot see the disk. Connect the host to the storage system.')
    },
    occupy({ disk = '', encrypted }, isTaken) {
      if (!encrypted) disks.fill(disk, isTaken ? 'LVM2_member' : null)
    },
  })
  return {
    ...type,
    fence: simFence('scsi-reservation'),
    open(pool, source) {
      const driver = type.open(pool, source)
      return hasFiles(driver) ? { ...withoutFiles(driver), canCopyInstantly: async () => false } : driver
    },
  }
}

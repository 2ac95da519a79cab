import { ApiError } from '../../../core/api/errors.ts'
import { type Disk, diskWithId, requireBlank, requireUnused } from '../../../host/disks/disk.rules.ts'
import { createSimType, type SimTypeOptions } from '../../pool.type.sim.ts'
import type { PoolType } from '../../pool.types.ts'
import type { DiskSource } from './source.schema.ts'

/** The disks of the simulated host. */
export interface SimulatedDisks {
  now(): readonly Disk[]
  fill(id: string, content: string | null, label?: string): void
}

export function createSimDiskType(
  disks: SimulatedDisks,
  options: Pick<SimTypeOptions<DiskSource>, 'root' | 'stepMs' | 'nameOf'>,
): PoolType<DiskSource> {
  return createSimType<DiskSource>({
    ...options,
    shared: false,
    capacityBytes: ({ disk }) => diskWithId(disks.now(), disk)?.sizeBytes ?? 0,
    check: async ({ disk, fileSystem }) =>
      void (fileSystem === undefined ? requireBlank(disks.now(), disk) : requireUnused(disks.now(), disk)),
    async reach({ disk }) {
      if (diskWithId(disks.now(), disk) === undefined)
        throw new ApiError('unavailable', `The disk "${disk}" is missing.`)
    },
    occupy({ disk, fileSystem, encrypted }, isTaken) {
      if (fileSystem === undefined && !encrypted) disks.fill(disk, isTaken ? 'xfs' : null)
    },
  })
}

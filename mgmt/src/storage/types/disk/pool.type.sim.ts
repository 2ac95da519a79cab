import { ApiError } from '../../../core/api/errors.ts'
import { type Disk, diskWithId, requireBlank, requireUnused } from '../../disks/disk.rules.ts'
import { claimedDisk, isOfOtherHost } from '../../disks/pool-owner.rules.ts'
import { createSimType, type SimTypeOptions } from '../pool.type.sim.ts'
import type { PoolType } from '../pool.types.ts'
import type { DiskSource } from './source.schema.ts'

/** The disks of the simulated host. */
export interface SimulatedDisks {
  now(): readonly Disk[]
  labelOf(disk: Disk): Promise<string>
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
    async check({ disk, fileSystem }) {
      if (fileSystem === undefined) return void requireBlank(disks.now(), disk)
      // Simulated hosts claim no disks, so every owner is another host.
      if (isOfOtherHost(await disks.labelOf(requireUnused(disks.now(), disk)), '')) throw claimedDisk(disk)
    },
    async reach({ disk }) {
      if (diskWithId(disks.now(), disk) === undefined)
        throw new ApiError('unavailable', `The disk "${disk}" is missing.`)
    },
    occupy({ disk, fileSystem, encrypted, mirrored }, isTaken) {
      if (fileSystem === undefined && !encrypted && !mirrored) disks.fill(disk, isTaken ? 'xfs' : null)
    },
  })
}

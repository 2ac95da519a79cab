import type { StandbyState } from './standby.kind.ts'
import type { StandbyVmConfig } from './standby.schema.ts'

export const DEFAULT_POINT_HOURS = 24
const MIN_DEFAULT_BYTES = 1024 ** 3

/** By default there is room for a guest that overwrites all its disks, and for as much ordinary work. */
export function retentionOf({ recoveryPoints }: StandbyVmConfig, disks: readonly { sizeBytes: number }[]) {
  const sizeBytes = disks.reduce((sum, disk) => sum + disk.sizeBytes, 0)
  return {
    hours: recoveryPoints?.hours ?? DEFAULT_POINT_HOURS,
    maxBytes: recoveryPoints?.maxBytes ?? Math.max(MIN_DEFAULT_BYTES, 2 * sizeBytes),
  }
}

/** The volumes of removed or replaced disks, which stay while a recovery point needs them. */
export const formerVolumeIds = ({ spareVolumeIds, keyVolumeIds = [] }: StandbyState): string[] =>
  spareVolumeIds.filter(id => !keyVolumeIds.includes(id))

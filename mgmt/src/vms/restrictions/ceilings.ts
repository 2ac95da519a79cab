import { isDeepStrictEqual } from 'node:util'
import type { DiskLimits, StoredDiskLimits } from '../../model/hardware/hardware.schema.ts'
import { lowestCpuLimit, lowestDiskLimits } from '../../model/hardware/lowest-limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'

/**
 * A limit that an administrator sets is also stored as a ceiling, which members cannot exceed. Below it, and without
 * one, the limits are their own (adr/0119).
 */

/** The settings of a disk whose limits an administrator has chosen. */
export const withDiskCeiling = <D extends { limits?: DiskLimits | undefined }>(disk: D): D =>
  disk.limits ? { ...disk, limits: { ...disk.limits, ceiling: lowestDiskLimits(disk.limits) } } : disk

/** Settings whose CPU limit an administrator has chosen. */
export function withCpuCeiling({ cpuLimitCeiling: _, ...config }: VmConfig): VmConfig {
  const cpuLimitCeiling = lowestCpuLimit(config.cpuLimitPercent)
  return cpuLimitCeiling < 100 ? { ...config, cpuLimitCeiling } : config
}

/** The settings after an administrator's change. A limit that is only repeated keeps its ceiling, or stays without one. */
export function withCeilings(before: VmConfig, after: VmConfig): VmConfig {
  const limitsBefore = new Map<string, StoredDiskLimits | undefined>(before.disks.map(disk => [disk.id, disk.limits]))
  const disks = after.disks.map(disk =>
    isDeepStrictEqual(lowestDiskLimits(disk.limits), lowestDiskLimits(limitsBefore.get(disk.id)))
      ? disk
      : withDiskCeiling(disk),
  )
  const isRepeated = lowestCpuLimit(before.cpuLimitPercent) === lowestCpuLimit(after.cpuLimitPercent)
  return { ...(isRepeated ? after : withCpuCeiling(after)), disks }
}

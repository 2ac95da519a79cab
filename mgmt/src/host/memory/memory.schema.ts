import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'

export const MAX_LIMIT_PERCENT = 400

/** How far hosts may overcommit their memory, and how they get it back. */
export const MemorySettings = z.strictObject({
  limitPercent: z.number().int().min(100).max(MAX_LIMIT_PERCENT).nullable().meta({
    description: 'of its memory for VMs that a host may promise, 100 by default; null only raises an alert above 100',
  }),
  ksm: z.boolean().meta({ description: 'merge identical pages of VMs in the default project when memory is short' }),
  ballooning: z.boolean().meta({ description: 'take memory that guests can spare when memory is short' }),
})
export type MemorySettings = z.infer<typeof MemorySettings>

export const MemorySettingsUpdate = MemorySettings.partial()
export type MemorySettingsUpdate = z.infer<typeof MemorySettingsUpdate>

const MiB = (description: string) => z.number().int().meta({ description })

export const KilledVm = z.strictObject({ vmId: Id, name: z.string(), at: Timestamp })
export type KilledVm = z.infer<typeof KilledVm>

/** The memory budget of a host. */
export const HostMemory = z.strictObject({
  promisedMiB: MiB("the memory of its running VMs, with QEMU's overhead and caches"),
  fixedMiB: MiB('the part of it that cannot be overcommitted: huge pages, passthrough and minimums'),
  budgetMiB: MiB('what it may promise'),
  limitPercent: z.number().int().nullable().meta({ description: 'null while the budget is not enforced' }),
  reservedMiB: MiB('what it keeps for itself, including cephMiB'),
  cephMiB: MiB('for its Ceph daemons'),
  killedVms: z.array(KilledVm).meta({ description: 'killed by the kernel for lack of memory in the last 24 hours' }),
  ksmBlockedBy: z.array(z.string()).meta({ description: 'names of the VMs that must restart before KSM can run' }),
})
export type HostMemory = z.infer<typeof HostMemory>

export const ReclaimedMemory = z.strictObject({ ksmMiB: MiB('saved by KSM'), balloonsMiB: MiB('held by balloons') })
export type ReclaimedMemory = z.infer<typeof ReclaimedMemory>

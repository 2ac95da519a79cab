import { z } from 'zod'
import { Id, listOf, Timestamp } from '../../core/api/common.schema.ts'
import { GuestType } from '../../model/vms/vm.schema.ts'
import { InventoryVm } from '../inventory.schema.ts'
import { ASSUMPTIONS } from './assumptions.rules.ts'

const Count = z.number().int()
const Sentences = (description: string) => z.array(z.string()).meta({ description })

const Issue = z.strictObject({
  code: z.string().meta({ description: 'such as `raw-device`; later versions add codes' }),
  title: z.string(),
  isBlocker: z.boolean(),
})

const Status = z.enum(['ready', 'review', 'blocked', 'skipped', 'imported']).meta({
  description: '`review` has warnings; `skipped` belongs to vSphere itself; `imported` has a copy here',
})

export const AssessedVm = z.strictObject({
  ...InventoryVm.pick({ ref: true, name: true, power: true, isTemplate: true, cpus: true, memoryMiB: true }).shape,
  status: Status,
  newName: z.string(),
  vmId: Id.nullable().meta({ description: 'its copy here' }),
  folder: z.string(),
  guestName: z.string(),
  guestType: GuestType,
  sizeBytes: z.number(),
  usedBytes: z.number(),
  disks: z.array(
    z.strictObject({
      ref: z.string(),
      label: z.string(),
      sizeBytes: z.number(),
      usedBytes: z.number(),
      poolId: Id.nullish().meta({ description: 'null for the local pool; absent until it is mapped' }),
    }),
  ),
  findings: z.array(Issue.extend({ message: z.string() })),
  kept: Sentences('what is unchanged'),
  changed: Sentences('what changes, or is not imported'),
  actions: Sentences('what to do in the guest'),
})
export type AssessedVm = z.infer<typeof AssessedVm>
export const AssessedVmList = listOf(AssessedVm)

/** What the hosts and pools have left for further VMs. */
export const VmwareCapacity = z.strictObject({
  hosts: z.array(
    z.strictObject({
      id: z.string(),
      name: z.string(),
      problem: z.string().nullable().meta({ description: 'why it accepts no VMs now' }),
      threads: Count,
      memoryMiB: z.number(),
      givenCpus: Count,
      givenMemoryMiB: z.number(),
    }),
  ),
  pools: z.array(
    z.strictObject({
      id: z.string(),
      name: z.string(),
      isShared: z.boolean(),
      isSystemDisk: z.boolean(),
      isThick: z.boolean(),
      freeBytes: z.number(),
    }),
  ),
})
export type VmwareCapacity = z.infer<typeof VmwareCapacity>

function assumption(name: keyof typeof ASSUMPTIONS) {
  const { min, max, description } = ASSUMPTIONS[name]
  return z.coerce.number().int().min(min).max(max).optional().meta({ description })
}

export const VmwareAssessmentQuery = z.strictObject({
  hosts: assumption('hosts'),
  hostThreads: assumption('hostThreads'),
  hostMemoryGiB: assumption('hostMemoryGiB'),
  storageGiB: assumption('storageGiB'),
  mibPerSecond: assumption('mibPerSecond'),
  refresh: z.enum(['true', 'false']).optional().meta({ description: 'read the inventory again' }),
})
export type VmwareAssessmentQuery = z.infer<typeof VmwareAssessmentQuery>

export const VmwareFit = z.strictObject({
  title: z.string(),
  status: z.enum(['passed', 'warning', 'failed']),
  unit: z.enum(['bytes', 'cpus']),
  needed: z.number(),
  available: z.number(),
  message: z.string(),
})
export type VmwareFit = z.infer<typeof VmwareFit>

export const VmwareAssessment = z.strictObject({
  product: z.string(),
  readAt: Timestamp.nullable(),
  verdict: z.string(),
  vms: z.strictObject({ ready: Count, review: Count, blocked: Count, skipped: Count, imported: Count }),
  issues: z.array(Issue.extend({ vms: Count })),
  hardware: z.string().meta({ description: 'the hosts that `fit` refers to' }),
  fit: z.array(VmwareFit),
  copy: z.strictObject({
    bytes: z.number(),
    mibPerSecond: z.number().meta({ description: 'assumed, not measured' }),
    seconds: z.number(),
    largest: z.strictObject({ name: z.string(), seconds: z.number() }).nullable(),
  }),
  notChecked: Sentences('what the inventory does not show'),
})
export type VmwareAssessment = z.infer<typeof VmwareAssessment>

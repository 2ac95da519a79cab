import { z } from 'zod'
import { Description, Id, Name, Timestamp } from '../../core/api/common.schema.ts'

const Cpus = z.number().min(0).max(100_000)
const MiB = z
  .number()
  .int()
  .min(0)
  .max(2 ** 32)

export const ResourcePoolConfig = z.strictObject({
  description: Description,
  parentId: Id.nullable().meta({ description: 'resource pool that contains it; cannot be changed' }),
  projectIds: z.array(Id).max(1_000).meta({ description: 'projects whose VMs use it, unless they name another one' }),
  cpuShares: z
    .number()
    .int()
    .min(1)
    .max(10_000)
    .meta({ description: 'weight among its siblings on a busy host; a VM has 100' }),
  cpuReservation: Cpus.meta({ description: 'host CPUs that its VMs get when they need them' }),
  cpuLimit: Cpus.min(0.1).nullable().meta({ description: 'host CPUs that its VMs can use together' }),
  memoryReservationMiB: MiB.meta({ description: 'memory of the cluster with which other VMs cannot start' }),
  memoryLimitMiB: MiB.nullable().meta({ description: 'memory of all its VMs, running or not' }),
})
export type ResourcePoolConfig = z.infer<typeof ResourcePoolConfig>

export const ResourcePool = z.strictObject({
  id: Id,
  name: Name,
  config: ResourcePoolConfig,
  state: z
    .strictObject({ vms: z.number().int(), cpus: z.number().int(), memoryMiB: z.number().int() })
    .meta({ description: 'its VMs and those of the resource pools in it, without templates' }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type ResourcePool = z.infer<typeof ResourcePool>

const { shape } = ResourcePoolConfig

export const ResourcePoolCreate = z.strictObject({
  name: Name,
  description: shape.description.default(''),
  parentId: shape.parentId.default(null),
  projectIds: shape.projectIds.default([]),
  cpuShares: shape.cpuShares.default(100),
  cpuReservation: shape.cpuReservation.default(0),
  cpuLimit: shape.cpuLimit.default(null),
  memoryReservationMiB: shape.memoryReservationMiB.default(0),
  memoryLimitMiB: shape.memoryLimitMiB.default(null),
})

/** Without the parent: the control group of a running VM cannot be moved. */
export const ResourcePoolUpdate = ResourcePoolConfig.omit({ parentId: true }).extend({ name: Name }).partial()

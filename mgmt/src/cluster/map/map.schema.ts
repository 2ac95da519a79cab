import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { Maintenance } from '../../host/overview/host.schema.ts'
import { PowerState } from '../../model/vms/vm.schema.ts'

export const MapVm = z.strictObject({
  id: Id,
  name: z.string(),
  power: PowerState,
  cpus: z.number().int(),
  memoryMiB: z.number().int(),
  cpuPercent: z.number().nullable(),
  protected: z.boolean().meta({ description: 'High availability restarts it on another host' }),
  busy: z.boolean().meta({ description: 'A task is working on it' }),
  poolIds: z.array(Id).meta({ description: 'The pools of its disks' }),
  networkIds: z.array(Id),
})
export type MapVm = z.infer<typeof MapVm>

export const MapHost = z.strictObject({
  id: Id,
  name: z.string(),
  status: z.enum(['online', 'offline', 'shutting-down']),
  maintenance: Maintenance,
  threads: z.number().int(),
  cpuPercent: z.number(),
  memoryBytes: z.number(),
  memoryUsedBytes: z.number(),
  vms: z.array(MapVm).meta({ description: 'Without templates' }),
})
export type MapHost = z.infer<typeof MapHost>

/** All hosts with their VMs, in a quarter of the size of their lists. */
export const ClusterMap = z.strictObject({
  hosts: z.array(MapHost).meta({ description: 'Without witnesses' }),
})
export type ClusterMap = z.infer<typeof ClusterMap>

export const AffectedVm = z.strictObject({
  id: Id,
  name: z.string(),
  hostId: Id,
  outcome: z.enum(['restarts', 'stops', 'pauses']).meta({
    description: '`pauses`: it runs on another host, which loses quorum and fences itself',
  }),
  targetId: Id.nullable().meta({ description: 'The host on which it restarts' }),
  reason: z.string().nullable().meta({ description: 'Why it does not restart' }),
})
export type AffectedVm = z.infer<typeof AffectedVm>

/** What would happen if a host failed now. */
export const FailurePreview = z.strictObject({
  hostId: Id,
  hostName: z.string(),
  keepsQuorum: z.boolean().nullable().meta({ description: 'Null for a standalone host' }),
  vms: z.array(AffectedVm).meta({ description: 'Those that restart are in start order' }),
})
export type FailurePreview = z.infer<typeof FailurePreview>

/** What would happen if all hosts of a zone failed now. */
export const ZoneFailurePreview = z.strictObject({
  zone: z.string(),
  hostIds: z.array(Id),
  ...FailurePreview.pick({ keepsQuorum: true, vms: true }).shape,
})
export type ZoneFailurePreview = z.infer<typeof ZoneFailurePreview>

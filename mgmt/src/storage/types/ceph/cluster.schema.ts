import { z } from 'zod'
import { Id, Name } from '../../../core/api/common.schema.ts'

export const CephProblem = z.strictObject({
  code: z.string().meta({ description: "name of Ceph's health check" }),
  problem: z.string(),
  advice: z.string(),
  severity: z.enum(['warning', 'critical']),
  repairable: z.boolean().optional().meta({ description: 'whether the action `repair` addresses it' }),
})
export type CephProblem = z.infer<typeof CephProblem>

/** A disk that a cluster stores data on. */
export const CephClusterDisk = z.strictObject({
  number: z.number().int().meta({ description: 'OSD number: `osd.0` is 0' }),
  hostId: Id.nullable().meta({ description: 'null when the host is unknown' }),
  device: z.string().optional().meta({ description: 'model and serial number of the disk, or else its path' }),
  rotational: z.boolean().optional().meta({ description: 'whether it is a hard disk' }),
  status: z.enum(['working', 'missing', 'leaving']).meta({
    description: '`leaving`: its data is being drained to other disks',
  }),
  sizeBytes: z.number(),
  usedBytes: z.number(),
})
export type CephClusterDisk = z.infer<typeof CephClusterDisk>

/** A host with disks of a cluster, or with a monitor. */
export const CephClusterHost = z.strictObject({
  name: z.string().meta({ description: 'its name in Ceph, which does not change when the host is renamed' }),
  hostId: Id.nullable().meta({ description: 'null when it is no longer a member of the host cluster' }),
  status: z.enum(['working', 'missing']).meta({ description: '`missing`: neither the host nor its disks respond' }),
  hasMonitor: z.boolean(),
})
export type CephClusterHost = z.infer<typeof CephClusterHost>

export const CephTolerance = z.enum(['none', 'disk', 'host', 'zone']).meta({
  description: 'the largest part of a healthy pool that can fail while VMs keep writing',
})
export type CephTolerance = z.infer<typeof CephTolerance>

/** The state of a Ceph cluster that LimiQuantix has created. */
export const CephCluster = z.strictObject({
  health: z.enum(['good', 'warning', 'critical']),
  problems: z.array(CephProblem),
  copies: z.number().int(),
  tolerates: CephTolerance.optional(),
  completePercent: z.number().meta({ description: 'share of the data that is fully replicated and correctly placed' }),
  disks: z.array(CephClusterDisk),
  hosts: z.array(CephClusterHost),
  onlyMissingPercent: z.number().meta({
    description: 'share of the data without a confirmed current copy on an online disk; 100 when Ceph cannot tell',
  }),
  monitors: z.strictObject({ total: z.number().int(), responding: z.number().int() }).meta({
    description: 'the monitors, which store the cluster map: without their quorum, all VMs in the pool stall',
  }),
})
export type CephCluster = z.infer<typeof CephCluster>

const acceptLoss = z
  .boolean()
  .optional()
  .meta({ description: 'proceed even if some data has no confirmed current copy on an online disk; that data is lost' })

export const CephDiskRemoval = z.strictObject({
  disk: z.number().int().min(0).meta({ description: 'its OSD number' }),
  acceptLoss,
})
export type CephDiskRemoval = z.infer<typeof CephDiskRemoval>

export const CephRepair = z.strictObject({ acceptLoss })
export type CephRepair = z.infer<typeof CephRepair>

export const CephCopies = z.strictObject({
  copies: z.number().int().min(2).max(4).meta({ description: 'must exceed the current number of copies' }),
})

export const CephNetworkChange = z.strictObject({
  network: Name.nullable().meta({ description: 'a host network for storage; null for the management network' }),
})

export const CephHostRemoval = z.strictObject({
  host: z.string().min(1).max(255).meta({ description: 'its `name` in `hosts` of the cluster' }),
  confirmName: z
    .string()
    .max(255)
    .meta({ description: 'name of the host, as confirmation; its name in Ceph if it is no longer a member' }),
  acceptLoss,
})
export type CephHostRemoval = z.infer<typeof CephHostRemoval>

import { z } from 'zod'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { MaxLagSeconds } from '../standby/standby.schema.ts'

const NameOrId = z.string().trim().min(1).max(253)

export const ReplicationConfig = z.strictObject({
  vmId: Id,
  siteId: Id.nullable().meta({ description: 'null for another host of this cluster' }),
  // Not `hostId` and `poolId`: names in such fields are looked up in this site.
  targetHost: NameOrId.nullable().meta({ description: 'name or id of a host at the target; null for any' }),
  targetPool: NameOrId.nullable().meta({
    description: 'name or id of a pool at the target; null for the one with the most free space',
  }),
  enabled: z.boolean().meta({ description: 'a paused replication only runs on request, and raises no alert here' }),
  intervalSeconds: z.number().int().min(5).max(86_400),
  maxLagSeconds: MaxLagSeconds.nullable().meta({
    description: 'an older replica raises an alert; null for three intervals, and at least five minutes',
  }),
  quiesce: z.boolean().meta({ description: 'has the guest agent freeze the file systems for each capture' }),
  bandwidthMiBps: z.number().int().min(1).max(100_000).nullable(),
})
export type ReplicationConfig = z.infer<typeof ReplicationConfig>
const { shape } = ReplicationConfig

export const ReplicationCreate = z.strictObject({
  name: Name.meta({ description: 'usually that of the VM' }),
  vmId: Id,
  siteId: shape.siteId.default(null),
  targetHost: shape.targetHost.default(null),
  targetPool: shape.targetPool.default(null),
  enabled: shape.enabled.default(true),
  intervalSeconds: shape.intervalSeconds.default(30),
  maxLagSeconds: shape.maxLagSeconds.default(null),
  quiesce: shape.quiesce.default(false),
  bandwidthMiBps: shape.bandwidthMiBps.default(null),
})

export const ReplicationUpdate = ReplicationConfig.omit({
  vmId: true,
  siteId: true,
  targetHost: true,
  targetPool: true,
})
  .extend({ name: Name })
  .partial()

/** The standby VM at the target. */
export const ReplicaLocation = z.strictObject({
  id: Id,
  name: Name,
  hostId: Id,
  hostName: NameOrId,
  poolName: NameOrId,
})
export type ReplicaLocation = z.infer<typeof ReplicaLocation>

export const ReplicationCycle = z.strictObject({
  at: Timestamp.meta({ description: 'when the disks were captured' }),
  seconds: z.number(),
  sentBytes: z.number().meta({ description: 'after compression' }),
  reason: z.string().nullable().meta({ description: 'why whole disks were read' }),
})
export type ReplicationCycle = z.infer<typeof ReplicationCycle>

export const ReplicationActivity = z.strictObject({
  message: z.string(),
  percent: z.number().nullable(),
})
export type ReplicationActivity = z.infer<typeof ReplicationActivity>

export const Replication = z.strictObject({
  id: Id,
  name: Name,
  config: ReplicationConfig,
  state: z.strictObject({
    status: z.enum(['copying', 'ready', 'lagging', 'failed', 'paused']).meta({
      description: 'copying: there is no replica yet; failed: the last cycle has',
    }),
    problem: z.string().nullable(),
    activity: ReplicationActivity.nullable().meta({ description: 'what delays the current cycle' }),
    replicaTime: Timestamp.nullable().meta({ description: 'of the newest state that the target has confirmed' }),
    standby: ReplicaLocation.nullable(),
    lastCycle: ReplicationCycle.nullable(),
    lastComparison: ReplicationCycle.nullable().meta({ description: 'the last cycle that read whole disks' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Replication = z.infer<typeof Replication>

/** Where a site, or this cluster, takes replicas. */
export const ReplicationTargets = z.strictObject({
  pools: z
    .array(
      z.strictObject({
        id: Id,
        name: NameOrId,
        hostId: Id,
        hostName: NameOrId,
        availableBytes: z.number(),
        encrypted: z.boolean().optional(),
      }),
    )
    .meta({ description: 'a shared pool is listed for each host; those with the most free space come first' }),
})
export type ReplicationTargets = z.infer<typeof ReplicationTargets>

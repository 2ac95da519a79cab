import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { Obstacle } from '../../core/api/obstacle.schema.ts'
import { bandwidthLimit } from './queue/settings.schema.ts'

/** Migrates a VM to another host of the cluster. */
export const VmMigrate = z.strictObject({
  hostId: Id.optional().meta({ description: 'the target host; by default the least loaded host that can run the VM' }),
  poolId: Id.optional().meta({
    description: 'the pool that disks on local storage are copied to: a shared pool, or a local one of the target host',
  }),
  live: z.boolean().optional().meta({
    description:
      'live migrate a running VM; where that is not possible, `shutDown` decides whether it is shut down. By default true, unless `shutDown` is',
  }),
  start: z.boolean().default(false).meta({ description: 'start the VM on the target host' }),
  shutDown: z.boolean().default(false).meta({
    description: 'shut down a running VM, and start it on the target host',
  }),
  postCopy: z.boolean().optional().meta({
    description:
      'with `live`, for disks in shared pools: when the guest changes its memory faster than it is sent, run it on the target host before all of it has arrived; the failure of either host then crashes the guest',
  }),
  bandwidthMiBPerSecond: bandwidthLimit.optional().meta({
    description: "replaces the cluster's bandwidth limit for this migration; 0 for none",
  }),
  reason: z.string().max(500).optional().meta({ description: 'the reason for the migration, for the log of the task' }),
})
export type VmMigrate = z.infer<typeof VmMigrate>

/** The hosts that a VM can be migrated to, and what that requires. */
export const VmMoveOptions = z.strictObject({
  problem: z.string().nullable().meta({ description: 'why the VM cannot be migrated to any host' }),
  liveProblem: z.string().nullable().meta({
    description: 'why the VM cannot be live migrated; null when it can, or is not running',
  }),
  obstacles: z.array(Obstacle).optional().meta({
    description: 'all that ties the VM to its host, with the remedies; absent when nothing does',
  }),
  hosts: z
    .array(
      z.strictObject({
        id: Id,
        name: z.string(),
        problem: z.string().nullable().meta({ description: 'why the VM cannot be migrated to this host now' }),
        liveProblem: z.string().nullable().meta({ description: 'the same for a live migration' }),
        poolIds: z.array(Id).meta({ description: 'pools that its disks can be copied to, when they have to be' }),
        copiedImageIds: z.array(Id).optional().meta({ description: 'ISOs in its drives that this host would copy' }),
      }),
    )
    .meta({ description: 'the other hosts of the cluster' }),
  bestHostId: Id.nullable().meta({ description: 'the default target host' }),
  copies: z
    .array(z.strictObject({ volumeId: Id, name: z.string(), sizeBytes: z.number(), usedBytes: z.number() }))
    .meta({ description: 'disks on local storage, which must be copied to another pool' }),
  hasEncryptedCopies: z.boolean().optional().meta({ description: 'one of these disks is in an encrypted pool' }),
  pools: z.array(
    z.strictObject({
      id: Id,
      name: z.string(),
      shared: z.boolean(),
      availableBytes: z.number(),
      encrypted: z.boolean().optional(),
    }),
  ),
})
export type VmMoveOptions = z.infer<typeof VmMoveOptions>

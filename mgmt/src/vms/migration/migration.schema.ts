import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

/** Moves a VM to another host of the cluster. */
export const VmMigrate = z.strictObject({
  hostId: Id.optional().meta({ description: 'where it goes; when absent, the least used host that can take it' }),
  poolId: Id.optional().meta({
    description:
      'pool that its disks are copied to, as far as only its host has them: a shared one, or one of the other host',
  }),
  live: z.boolean().default(false).meta({
    description:
      'if it is running, move it without interrupting it; where that is not possible, `shutDown` decides whether it is shut down',
  }),
  start: z.boolean().default(false).meta({ description: 'start it there' }),
  shutDown: z.boolean().default(false).meta({
    description: 'if it is running, shut it down first, and start it on the other host; otherwise that is refused',
  }),
  reason: z.string().max(500).optional().meta({ description: 'why it moves, for the log of the task' }),
})
export type VmMigrate = z.infer<typeof VmMigrate>

/** The hosts that a VM can move to, and what a move requires. */
export const VmMoveOptions = z.strictObject({
  problem: z.string().nullable().meta({ description: 'why it cannot leave its host, whatever the others are like' }),
  liveProblem: z.string().nullable().meta({
    description: 'why it can only move while it is off; null when it can move while it runs, or does not run',
  }),
  hosts: z
    .array(
      z.strictObject({
        id: Id,
        name: z.string(),
        problem: z.string().nullable().meta({ description: 'why it cannot take the VM now' }),
        liveProblem: z.string().nullable().meta({ description: 'the same for a VM that moves while it runs' }),
        poolIds: z.array(Id).meta({ description: 'pools that its disks can be copied to, when they have to be' }),
      }),
    )
    .meta({ description: 'the other hosts of the cluster' }),
  bestHostId: Id.nullable().meta({ description: 'the host that is chosen when none is named' }),
  copies: z
    .array(z.strictObject({ volumeId: Id, name: z.string(), sizeBytes: z.number(), usedBytes: z.number() }))
    .meta({ description: 'disks that only its host has, and that are copied to another pool' }),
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

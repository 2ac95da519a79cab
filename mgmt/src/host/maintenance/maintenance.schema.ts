import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { Obstacle } from '../../core/api/obstacle.schema.ts'
import { Maintenance } from '../overview/host.schema.ts'

/** Preview of what maintenance mode does to the VMs of a host. */
export const HostMaintenancePreview = z.strictObject({
  phase: Maintenance,
  shutdowns: z.number().int().optional().meta({ description: 'number of VMs that cannot be live-migrated' }),
  vms: z
    .array(
      z.strictObject({
        id: Id,
        name: z.string(),
        outcome: z.enum(['moves', 'restarts', 'stays']).meta({
          description:
            'moves: it is live-migrated; restarts: it is shut down, and starts on another host; stays: it is shut down until maintenance ends',
        }),
        hostName: z.string().nullable().meta({ description: 'the target host' }),
        reason: z.string().nullable().meta({ description: 'why it cannot be live-migrated' }),
        localDiskBytes: z.number().nullable().meta({ description: 'data that `copyDisks` has to copy to migrate it' }),
        poolName: z.string().nullable().meta({ description: 'the pool that it is copied to' }),
        obstacles: z.array(Obstacle).optional().meta({ description: 'what ties it to the host, with the remedies' }),
      }),
    )
    .meta({ description: 'the running VMs; in maintenance mode, those that were shut down for it' }),
  evacuated: z
    .array(
      z.strictObject({
        id: Id,
        name: z.string(),
        hostName: z.string().meta({ description: 'its current host' }),
        reason: z.string().nullable().meta({ description: 'why `returnVms` leaves it there' }),
      }),
    )
    .optional()
    .meta({ description: 'in maintenance mode, the VMs that it has migrated to other hosts, if any' }),
})
export type HostMaintenancePreview = z.infer<typeof HostMaintenancePreview>

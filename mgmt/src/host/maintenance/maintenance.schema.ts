import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { Maintenance } from '../overview/host.schema.ts'

/** What a maintenance means for the VMs of a host. */
export const HostMaintenancePreview = z.strictObject({
  phase: Maintenance,
  shutdowns: z.number().int().optional().meta({ description: 'how many of the VMs do not move while they run' }),
  vms: z
    .array(
      z.strictObject({
        id: Id,
        name: z.string(),
        outcome: z.enum(['moves', 'restarts', 'stays']).meta({
          description:
            'moves: to another host, while it runs; restarts: it is shut down, and starts there; stays: it is shut down until the maintenance ends',
        }),
        hostName: z.string().nullable().meta({ description: 'the other host' }),
        reason: z.string().nullable().meta({ description: 'why it cannot move while it runs' }),
        localDiskBytes: z.number().nullable().meta({ description: 'data that `copyDisks` has to copy for its move' }),
        poolName: z.string().nullable().meta({ description: 'the pool that it is copied to' }),
      }),
    )
    .meta({ description: 'the VMs that are on; during the maintenance, those that it keeps off' }),
})
export type HostMaintenancePreview = z.infer<typeof HostMaintenancePreview>

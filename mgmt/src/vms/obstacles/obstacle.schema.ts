import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { Obstacle } from '../../core/api/obstacle.schema.ts'

/** Which VMs of a host can fail over, whether or not high availability is enabled. */
export const HostFailoverPreview = z.strictObject({
  vms: z
    .array(
      z.strictObject({
        id: Id,
        name: z.string(),
        obstacles: z.array(Obstacle).meta({ description: 'empty when other hosts can restart it' }),
      }),
    )
    .meta({ description: 'the VMs that are on' }),
})
export type HostFailoverPreview = z.infer<typeof HostFailoverPreview>

export const VolumeMovePreview = z.strictObject({
  usedBytes: z.number().meta({ description: 'space that the volume takes in its current pool' }),
  obstacles: z.array(Obstacle).meta({ description: 'empty when it can be moved' }),
})
export type VolumeMovePreview = z.infer<typeof VolumeMovePreview>

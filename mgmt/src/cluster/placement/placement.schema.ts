import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { HardwareOptions } from '../../model/hardware/hardware.schema.ts'

const list = (what: string) =>
  z
    .string()
    .max(4096)
    .optional()
    .meta({ description: `${what}, separated by commas` })

/** The settings of a new VM that decide about its host. */
export const PlacementQuery = z.strictObject({
  cpus: z.coerce.number().int().min(1).default(2),
  memoryMiB: z.coerce.number().int().min(1).default(2048),
  cpuModel: HardwareOptions.shape.cpuModel,
  hardwareVirtualisation: z.enum(['true', 'false']).optional(),
  diskGiB: z.coerce.number().int().min(1).optional(),
  poolId: Id.optional().meta({ description: 'the pool of the disk; by default the one that a new VM gets' }),
  images: list('ids of its ISOs and of the image that its disk is copied from'),
  networks: list('ids of its networks'),
  tags: list('its tags'),
  projectId: Id.optional(),
  placement: z.enum(['spread', 'pack']).default('spread'),
})
export type PlacementQuery = z.infer<typeof PlacementQuery>

export const PlacementPreview = z.strictObject({
  hostId: Id.nullable().meta({ description: 'the host that would be chosen now; null when none is suitable' }),
  because: z.string().nullable(),
  hosts: z.array(
    z.strictObject({
      id: Id,
      name: z.string(),
      problem: z.string().nullable().meta({ description: 'why it is not suitable, as text that follows its name' }),
      copiesImages: z.boolean().meta({ description: 'it would copy images from another host first' }),
    }),
  ),
})
export type PlacementPreview = z.infer<typeof PlacementPreview>

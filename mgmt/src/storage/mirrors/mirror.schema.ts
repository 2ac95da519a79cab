import { z } from 'zod'

/** Never false: the source of another pool has to stay readable for versions without mirrors. */
export const Mirrored = z
  .literal(true)
  .optional()
  .meta({ description: 'each pair of disks holds the same data (RAID 1)' })

export const PoolMirror = z.strictObject({
  status: z.enum(['healthy', 'degraded', 'rebuilding']),
  members: z.array(
    z.strictObject({
      path: z.string().meta({ description: 'as in the list of disks of the host' }),
      status: z.enum(['active', 'rebuilding', 'failed']),
    }),
  ),
  neededBytes: z.number().meta({ description: 'minimum size of a replacement disk' }),
  rebuiltPercent: z.number().nullable(),
})
export type PoolMirror = z.infer<typeof PoolMirror>

export const PoolDiskReplacement = z.strictObject({
  disk: z.string().min(1).max(255).meta({ description: 'id of a blank disk, or of one that the mirror has dropped' }),
})

export const OutdatedDiskUse = z.strictObject({
  acceptLoss: z
    .literal(true)
    .optional()
    .meta({ description: 'everything that was written since the disk failed is lost' }),
})

/** What the superblock of a disk says about its pool. */
export const MirroredPool = z.strictObject({ type: z.enum(['disk', 'lvm-thin']), id: z.uuid(), encrypted: z.boolean() })
export type MirroredPool = z.infer<typeof MirroredPool>

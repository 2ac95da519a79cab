import { z } from 'zod'

/** A disk of a storage system that all hosts see. They use it together. */
export const SharedDiskSource = z
  .strictObject({
    type: z.literal('shared-disk'),
    disk: z
      .string()
      .regex(/^[A-Za-z0-9][A-Za-z0-9._:+@=-]*$/)
      .max(255)
      .optional()
      .meta({ description: 'name of a blank disk in /dev/disk/by-id' }),
    group: z
      .string()
      .regex(/^limiquantix-[0-9a-f]{12}$/)
      .optional()
      .meta({ description: 'instead of a disk: the volume group of a shared-disk pool from an earlier installation' }),
  })
  .refine(({ disk, group }) => (disk === undefined) !== (group === undefined), 'specify either a disk or a group')
export type SharedDiskSource = z.infer<typeof SharedDiskSource>

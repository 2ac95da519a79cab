import { z } from 'zod'
import { Encrypted } from '../../encryption/encryption.schema.ts'
import { DiskId } from '../disk-id.schema.ts'

/** A disk of a storage system that all hosts see. They use it together. */
export const SharedDiskSource = z
  .strictObject({
    type: z.literal('shared-disk'),
    disk: DiskId.optional().meta({ description: 'name of a blank disk in /dev/disk/by-id' }),
    group: z
      .string()
      .regex(/^limiquantix-[0-9a-f]{12}$/)
      .optional()
      .meta({ description: 'instead of a disk: the volume group of a shared-disk pool from an earlier installation' }),
    encrypted: Encrypted,
    formerPool: z.uuid().optional().meta({
      description: 'an existing encrypted pool on the disk, to reuse it with its contents',
    }),
  })
  .refine(({ group, encrypted }) => !encrypted || group === undefined, 'an existing group cannot be encrypted')
  .refine(
    ({ formerPool, encrypted }) => formerPool === undefined || encrypted,
    'specify the group of an unencrypted pool',
  )
  .refine(({ disk, group }) => (disk === undefined) !== (group === undefined), 'specify either a disk or a group')
export type SharedDiskSource = z.infer<typeof SharedDiskSource>

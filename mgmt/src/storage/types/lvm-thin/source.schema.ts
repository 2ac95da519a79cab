import { z } from 'zod'
import { Encrypted } from '../../encryption/encryption.schema.ts'
import { Mirrored } from '../../mirrors/mirror.schema.ts'
import { DiskId } from '../disk-id.schema.ts'

/**
 * Names that LVM allows for groups and volumes. Together with the name of a volume they have to fit into that of a
 * device.
 */
const LvmName = z
  .string()
  .regex(/^[A-Za-z0-9_+.][A-Za-z0-9_+.-]*$/)
  .max(60)

/** A thin pool of LVM, on blank disks or in an existing volume group. */
export const LvmThinSource = z
  .strictObject({
    type: z.literal('lvm-thin'),
    disks: z
      .array(DiskId)
      .min(1)
      .max(64)
      .optional()
      .meta({ description: 'names in /dev/disk/by-id of the disks for a new volume group' }),
    group: LvmName.optional().meta({ description: 'an existing volume group, instead of disks' }),
    thinPool: LvmName.optional().meta({
      description: 'an existing thin pool in that group; by default, one is created in the free space',
    }),
    encrypted: Encrypted,
    mirrored: Mirrored,
    formerPool: z.uuid().optional().meta({
      description: 'an existing encrypted or mirrored pool on the disks, to reuse it with its contents',
    }),
  })
  .refine(({ group, encrypted }) => !encrypted || group === undefined, 'an existing group cannot be encrypted')
  .refine(({ group, mirrored }) => !mirrored || group === undefined, 'an existing group cannot be mirrored')
  .refine(
    ({ formerPool, encrypted, mirrored }) => formerPool === undefined || encrypted || mirrored,
    'specify the group of an unencrypted pool',
  )
  .refine(({ disks, group }) => (disks === undefined) !== (group === undefined), 'specify either disks or a group')
  .refine(({ group, thinPool }) => thinPool === undefined || group !== undefined, 'a thin pool requires a group')
export type LvmThinSource = z.infer<typeof LvmThinSource>

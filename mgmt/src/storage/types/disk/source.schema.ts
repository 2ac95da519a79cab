import { z } from 'zod'
import { Encrypted } from '../../encryption/encryption.schema.ts'

/** A file system on a disk of one host. */
export const DiskSource = z.strictObject({
  type: z.literal('disk'),
  disk: z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._:+@=-]*$/)
    .max(255)
    .meta({ description: 'name of the disk in /dev/disk/by-id' }),
  fileSystem: z.uuid().optional().meta({
    description: 'file system of an existing pool on the disk, to reuse it with its contents',
  }),
  encrypted: Encrypted,
})
export type DiskSource = z.infer<typeof DiskSource>

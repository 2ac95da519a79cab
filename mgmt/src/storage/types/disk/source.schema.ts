import { z } from 'zod'
import { Encrypted } from '../../encryption/encryption.schema.ts'
import { Mirrored } from '../../mirrors/mirror.schema.ts'
import { DiskId } from '../disk-id.schema.ts'

/** A file system on a disk of one host, or on a mirror of two. */
export const DiskSource = z
  .strictObject({
    type: z.literal('disk'),
    disk: DiskId.meta({ description: 'name of the disk in /dev/disk/by-id' }),
    mirrorDisk: DiskId.optional().meta({ description: 'the second disk of a mirrored pool' }),
    fileSystem: z.uuid().optional().meta({
      description: 'file system of an existing pool on the disk, to reuse it with its contents',
    }),
    encrypted: Encrypted,
    mirrored: Mirrored,
  })
  .refine(({ mirrorDisk, mirrored }) => mirrorDisk === undefined || mirrored, 'a second disk requires "mirrored"')
export type DiskSource = z.infer<typeof DiskSource>

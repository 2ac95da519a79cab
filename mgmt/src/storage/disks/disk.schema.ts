import { z } from 'zod'
import { Id, ResourceRef } from '../../core/api/common.schema.ts'
import { EncryptedPool } from '../encryption/encryption.schema.ts'
import { MirroredPool } from '../mirrors/mirror.schema.ts'

export const PoolOwner = z.strictObject({
  hostName: z.string().nullable().meta({ description: 'null when it is not known' }),
  isRunning: z
    .boolean()
    .meta({ description: 'that host is responding, so the disk can be neither released nor erased' }),
  problem: z.string(),
})
export type PoolOwner = z.infer<typeof PoolOwner>

/** A whole disk of a host, and what is on it. */
export const HostDisk = z.strictObject({
  id: z.string().meta({ description: 'persistent name, from /dev/disk/by-id if it has one there' }),
  path: z.string().meta({ description: 'kernel name, which can change with each boot' }),
  model: z.string(),
  serial: z.string(),
  sizeBytes: z.number(),
  transport: z.string().nullable(),
  rotational: z.boolean(),
  removable: z.boolean(),
  health: z.enum(['good', 'failing', 'unknown']).meta({ description: 'self-assessment of the disk (SMART)' }),
  contents: z.string().nullable().meta({ description: 'its contents as text; null when it is blank' }),
  partners: z.array(z.string()).optional().meta({
    description: 'paths of other disks in the same RAID or volume group, which may lose data when it is erased',
  }),
  formerPool: z.uuid().nullable().meta({
    description: 'file system of a pool that is on it and not in use, for example from before an installation',
  }),
  poolOwner: PoolOwner.optional().meta({
    description: 'another host, which has a pool on it: `formerPool` is null until the disk is released',
  }),
  formerEncryptedPool: EncryptedPool.optional().meta({
    description: 'encrypted pool that is on it and not in use; `id` is `fileSystem` or `formerPool` of a new source',
  }),
  formerMirroredPool: MirroredPool.optional().meta({
    description: 'the same for a mirrored pool, of which it has one half',
  }),
  usedBy: z
    .strictObject({
      what: z.enum(['system', 'pool', 'other']),
      pool: ResourceRef.nullable(),
      problem: z.string().meta({ description: 'why it cannot be erased or used for another purpose' }),
    })
    .nullable(),
})
export type HostDisk = z.infer<typeof HostDisk>

export const HostDisks = z.strictObject({ items: z.array(HostDisk) })
export const DiskParams = z.strictObject({ id: Id, disk: z.string().min(1).max(255) })
export const WipeDisk = z.strictObject({
  confirm: z
    .string()
    .max(255)
    .meta({ description: 'the id of the disk, as confirmation: everything on it will be lost' }),
})
export type WipeDisk = z.infer<typeof WipeDisk>
export const ReleaseDisk = z.strictObject({
  confirm: z.string().max(255).meta({
    description: 'the id of the disk, as confirmation: if the other host still uses it, everything on it will be lost',
  }),
})
export type ReleaseDisk = z.infer<typeof ReleaseDisk>

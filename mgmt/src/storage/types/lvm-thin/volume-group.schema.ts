import { z } from 'zod'
import { Id } from '../../../core/api/common.schema.ts'

/** A volume group of LVM on the disks of a host, in which a pool can be created. */
export const HostVolumeGroup = z.strictObject({
  name: z.string(),
  sizeBytes: z.number(),
  freeBytes: z.number(),
  disks: z.array(z.string()).meta({ description: 'paths of its disks and partitions' }),
  thinPools: z.array(
    z.strictObject({
      name: z.string(),
      sizeBytes: z.number(),
      volumes: z.number().int().meta({ description: 'number of thin volumes in it' }),
    }),
  ),
  otherVolumes: z.number().int().meta({ description: 'number of volumes, not counting thin pools' }),
  isSharedDisk: z.boolean().optional().meta({ description: 'it belongs to a pool of the type `shared-disk`' }),
  owner: z
    .strictObject({
      hostId: Id,
      hostName: z.string().nullable().meta({ description: 'null when unknown' }),
      isRunning: z.boolean().meta({ description: 'it is online, so the group cannot be released' }),
    })
    .nullable()
    .meta({
      description: 'the other host that last used the group; no pool can be created in it until it is released',
    }),
  problem: z.string().nullable().meta({ description: 'why no pool can be created in it' }),
})
export type HostVolumeGroup = z.infer<typeof HostVolumeGroup>

export const HostVolumeGroups = z.strictObject({ items: z.array(HostVolumeGroup) })
export const VolumeGroupParams = z.strictObject({ id: Id, group: z.string().min(1).max(127) })
export const ReleaseVolumeGroup = z.strictObject({
  confirm: z.string().max(127).meta({
    description:
      'the name of the group, as confirmation: if the other host still uses it, all of its volumes will be lost',
  }),
})
export type ReleaseVolumeGroup = z.infer<typeof ReleaseVolumeGroup>

import { z } from 'zod'
import { Id, listOf, Name, ResourceRef, shownProject, Timestamp } from '../../core/api/common.schema.ts'
import { open } from '../../core/api/field-marks.ts'

export const BIN_LEVEL = 5

export const DeletedType = z.enum(['vm', 'disk', 'volume', 'restore']).meta({
  description:
    '`disk`: a volume that was deleted as the disk of a VM. `restore`: what a VM was before a restore in place',
})
export type DeletedType = z.infer<typeof DeletedType>

/** Something that was deleted, and can be restored until it expires. */
export const DeletedItem = z.strictObject({
  id: Id,
  name: Name.meta({ description: 'of the VM or the volume' }),
  ...shownProject,
  config: z.strictObject({
    type: DeletedType,
    resourceId: Id.meta({ description: 'the id of the VM or the volume, which it gets back' }),
    vm: ResourceRef.optional().meta({ description: 'the VM that a disk belonged to' }),
    deletedBy: z.string(),
    expiresAt: Timestamp.meta({ description: 'when it is purged, unless its pool needs the space earlier' }),
  }),
  state: z.strictObject({
    phase: z.enum(['ready', 'deleting']),
    volumeCount: z.number().int(),
    sizeBytes: z.number().meta({ description: 'provisioned size of its volumes' }),
    usedBytes: z.number().meta({ description: 'space that it uses in pools' }),
  }),
  createdAt: Timestamp.meta({ description: 'when it was deleted' }),
  updatedAt: Timestamp,
})
export type DeletedItem = z.infer<typeof DeletedItem>
export const DeletedItemList = listOf(DeletedItem)

export const DeletedItemRestore = z.strictObject({
  name: open(Name.optional()).meta({ description: 'another name for the VM or the volume, if its own is taken' }),
  newAddresses: open(z.boolean().optional()).meta({
    description: 'an adapter whose MAC or IP address is taken gets a new one, instead of the restore being refused',
  }),
})
export type DeletedItemRestore = z.infer<typeof DeletedItemRestore>

export const DeletedItemPreview = z.strictObject({
  name: Name,
  differences: z.array(z.string()).meta({ description: 'what does not come back as it was' }),
})
export type DeletedItemPreview = z.infer<typeof DeletedItemPreview>

const Hours = z.number().int().min(0).max(720)

export const RecycleBinSettings = z.strictObject({
  hours: Hours.meta({ description: 'for how long a deletion can be undone; with 0 it is final' }),
  exemptProjectIds: z.array(Id).max(1_000).default([]).meta({
    'x-reference': 'projects',
    description: 'projects in which a deletion is final',
  }),
})
export type RecycleBinSettings = z.infer<typeof RecycleBinSettings>

export const UndoPeriod = z.strictObject({
  hours: Hours.meta({ description: 'for how long a deletion could be undone now; with 0 it is final' }),
})

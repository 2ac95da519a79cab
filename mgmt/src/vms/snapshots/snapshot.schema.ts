import { z } from 'zod'
import { Description, Id, listOf, NamedListQuery, Timestamp } from '../../core/api/common.schema.ts'
import { ExpiryInput } from '../../core/api/expiry.schema.ts'
import { open } from '../../core/api/field-marks.ts'

/** Users write sentences here: "before the update of the database". */
export const SnapshotName = z.string().trim().min(1).max(100)

const expiry = { description: 'when it is deleted automatically; never when absent' }

/** The state of a VM at one moment: its disks and settings, and optionally its memory. */
export const Snapshot = z.strictObject({
  id: Id,
  name: SnapshotName,
  config: z.strictObject({
    description: Description,
    parentId: Id.nullable().meta({
      'x-reference': 'snapshots',
      description: 'the parent snapshot',
    }),
    memory: z.boolean().meta({ description: 'includes the memory: reverting resumes the running guest' }),
    scheduled: z.boolean().meta({ description: 'taken by the schedule, which also deletes it, unless it is renamed' }),
    beforeVirtio: z.boolean().optional().meta({ description: 'taken before the VM was switched to VirtIO' }),
    expiresAt: Timestamp.optional().meta(expiry),
    undoesRevert: z.boolean().optional().meta({
      description: 'it has the state before a revert, and is deleted early when its pool needs the space',
    }),
  }),
  state: z.strictObject({
    phase: z.enum(['creating', 'ready', 'deleting']),
    sizeBytes: z.number().meta({ description: 'space used in the pool' }),
    diskCount: z.number().int(),
    memoryProblem: z.string().optional().meta({
      description: 'why its memory cannot be loaded on the current host; a revert then requires `withoutMemory`',
    }),
    warnings: z.array(z.string()).optional().meta({
      description: 'what a revert or a clone leaves out, because it is no longer available',
    }),
    devices: z
      .strictObject({
        disks: z.array(z.strictObject({ name: z.string().optional(), volumeId: Id })),
        nics: z.array(z.strictObject({ name: z.string().optional(), networkId: Id })),
      })
      .optional()
      .meta({ description: 'the disks and network adapters that a clone of it gets' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Snapshot = z.infer<typeof Snapshot>

/** In the order in which they were taken. */
export const SnapshotList = listOf(Snapshot).extend({
  currentId: Id.nullable().meta({
    'x-reference': 'snapshots',
    description: 'the snapshot that the current state is based on',
  }),
})
export type SnapshotList = z.infer<typeof SnapshotList>

/** A snapshot in the list of those of all VMs. */
export const SnapshotOfVm = z.strictObject({
  id: Id,
  name: SnapshotName,
  vmId: Id,
  vmName: z.string(),
  sizeBytes: z.number().optional().meta({ description: 'space used in the pool; absent until it is measured' }),
  expiresAt: Timestamp.optional().meta(expiry),
  createdAt: Timestamp,
})
export type SnapshotOfVm = z.infer<typeof SnapshotOfVm>
export const SnapshotOfVmList = listOf(SnapshotOfVm)
export const SnapshotOfVmQuery = NamedListQuery.extend({
  name: open(z.string().max(100).optional()).meta({ description: 'part of the name' }),
})

export const SnapshotCreate = z.strictObject({
  name: open(SnapshotName),
  description: open(Description).default(''),
  memory: open(z.boolean().default(false)).meta({ description: 'include the memory; only while the VM is on' }),
  quiesce: open(z.boolean().default(false)).meta({ description: 'quiesce the file systems through the guest agent' }),
  expiresAt: open(ExpiryInput.optional()).meta(expiry),
})
export type SnapshotCreate = z.infer<typeof SnapshotCreate>

export const SnapshotUpdate = z.strictObject({
  name: open(SnapshotName).optional(),
  description: open(Description).optional(),
  expiresAt: open(ExpiryInput.nullable().optional()).meta({
    description: 'when it is deleted automatically; null for never',
  }),
})
export type SnapshotUpdate = z.infer<typeof SnapshotUpdate>

export const SnapshotRevert = z.strictObject({
  saveAs: open(SnapshotName).optional().meta({
    description:
      'name of the snapshot that saves the current state first. Without one, it is named "Before reverting to …", and expires like an item in the recycle bin',
  }),
  discardCurrentState: open(z.boolean().optional()).meta({
    description: 'do not save the current state: everything that was written since the last snapshot is lost',
  }),
  withoutMemory: open(z.boolean().optional()).meta({
    description: 'restore only disks and settings: a running VM boots from them, and one that is off stays off',
  }),
})
export type SnapshotRevert = z.infer<typeof SnapshotRevert>

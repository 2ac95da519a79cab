import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { ScheduleHandover } from '../schedules/schedule.schema.ts'

/**
 * The records of a migration. Networks follow them, to connect a VM on its target host before it arrives. Either version
 * of a cluster recovers what the other has recorded, so only optional keys may be added.
 */

export const DiskFile = z.strictObject({ path: z.string(), format: z.enum(['qcow2', 'raw']) })

const firmware = { variables: z.string().optional(), tpm: z.string().optional() }

export const StoredMigration = z.strictObject({
  hostId: Id,
  /** Name of the source host. */
  from: z.string(),
  start: z.boolean(),
  afterFailure: z.boolean().optional(),
  /** The target host of a live migration. */
  sentTo: Id.optional(),
  /** That host resumes the guest as soon as it can. */
  targetResumes: z.literal(true).optional(),
  /** It may switch to post-copy. */
  postCopy: z.literal(true).optional(),
  copies: z
    .record(Id, z.looseObject({ poolId: Id, file: DiskFile, layers: z.record(z.string(), DiskFile).optional() }))
    .optional(),
  left: z.strictObject({ ...firmware, ...ScheduleHandover.shape, snapshots: z.array(Id).optional() }).optional(),
})
export type StoredMigration = z.infer<typeof StoredMigration>

const SnapshotState = z.strictObject({ vmId: Id, ...firmware })
export type SnapshotState = z.infer<typeof SnapshotState>

/** By VM. */
export const migrationRecord = defineRecord({
  key: 'settings/arriving-vm-',
  schema: StoredMigration,
  scope: { follows: 'vms' },
})

/** By snapshot: attachments of a migration, which together may be too large for its record. */
export const snapshotStateRecord = defineRecord({
  key: 'settings/arriving-snapshot-',
  schema: SnapshotState,
  scope: { follows: 'snapshots' },
})

/** By VM, with the ids of the target and the source host. Local, so that a paused copy can be discarded without quorum. */
export const incomingRecord = defineRecord({
  key: 'settings/receiving-vm-',
  schema: z.strictObject({ hostId: Id, from: Id }),
  scope: 'host',
})

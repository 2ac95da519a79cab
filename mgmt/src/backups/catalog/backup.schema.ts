import { z } from 'zod'
import { Id, ListQuery, listOf, shownProject, Timestamp } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'
import { clockFields } from '../../core/lib/schedule.schema.ts'
import { BackedUpVm } from './restore.schema.ts'

export const BackupId = z
  .string()
  .regex(/^[0-9a-f]{64}$/, 'use the 64 digits of the id')
  .meta({ description: 'id of the restic snapshot' })

export const BackupBootTest = z.strictObject({
  status: z.enum(['passed', 'unconfirmed', 'failed']).meta({
    description: 'passed: the guest agent responded; unconfirmed: the VM kept running, but has no agent',
  }),
  message: z.string(),
  at: Timestamp,
  hasScreenshot: z.boolean(),
})

export const BackupBootTestStart = z.strictObject({
  timeoutSeconds: z.number().int().min(1).max(3600).optional().meta({ description: 'how long to wait for the guest' }),
})

export const BackupInstallation = z.strictObject({
  id: Id.meta({ description: 'of the cluster, or of the standalone host' }),
  name: z.string(),
})
export type BackupInstallation = z.infer<typeof BackupInstallation>

export const BackupHold = z.strictObject({ at: Timestamp, by: z.string(), reason: z.string() })
export type BackupHold = z.infer<typeof BackupHold>
export const BackupHoldCreate = z.strictObject({ reason: z.string().trim().max(200).default('') })

export const Backup = z.strictObject({
  id: BackupId,
  backupTargetId: Id,
  backupJobId: Id.nullable().meta({ description: 'null for a manual backup, which never expires' }),
  vmId: Id,
  vmName: z.string(),
  ...shownProject,
  installation: BackupInstallation.optional().meta({ description: 'that made it; earlier versions did not record it' }),
  vmCreatedAt: Timestamp.optional().meta({ description: 'when that installation created or took over the VM' }),
  lineage: z.enum(['own', 'inherited', 'other']).optional().meta({
    description:
      'inherited: from before a takeover, and exempt from retention; other: of a VM elsewhere with the same id',
  }),
  hold: BackupHold.optional().meta({ description: 'present while it neither expires nor can be deleted' }),
  expires: z
    .boolean()
    .optional()
    .meta({ description: 'in a list: true if the next maintenance of its target deletes it' }),
  diskNames: z.array(z.string()).optional().meta({ description: 'of the raw images in its restic snapshot' }),
  excludedDisks: z.number().int().optional().meta({ description: 'how many disks of the VM its job left out' }),
  time: Timestamp,
  consistency: z.enum(['offline', 'quiesced', 'crash']),
  sizeBytes: z.number().meta({ description: 'of its disks' }),
  addedBytes: z.number().meta({ description: 'what it added to the repository' }),
  verification: z.enum(['unverified', 'verified', 'damaged']).optional().meta({
    description: 'verified: all of its data has been read back from the target',
  }),
  verifiedAt: Timestamp.optional().meta({ description: 'of a verified backup; all of its data was read since then' }),
  damage: z.string().optional().meta({ description: 'of a damaged backup: what cannot be read' }),
  bootTest: BackupBootTest.optional().meta({ description: 'only the last one of each VM and target is kept' }),
})
export type Backup = z.infer<typeof Backup>

const problems = z.array(z.string()).meta({ description: 'why the backups of some targets are missing' })

export const BackupList = listOf(Backup).extend({ problems })
export const BackupQuery = ListQuery.extend({
  vmId: refersTo('vms', Id).optional(),
  backupTargetId: refersTo('backup-targets', Id).optional(),
  backupJobId: refersTo('backup-jobs', Id).optional(),
})
export const BackupParams = z.strictObject({ id: Id, backupId: BackupId })
export const BackupDetails = Backup.extend({ vm: BackedUpVm })
export const BackupsCopy = z.strictObject({ backupTargetId: Id.meta({ description: 'the destination' }) })
export const BackupsDelete = z.strictObject({ backupIds: z.array(BackupId).min(1).max(1000) })

export const VmBackUp = z.strictObject({
  backupTargetId: Id,
  quiesce: z.boolean().default(true).meta({ description: 'freezes the file systems if the guest agent responds' }),
})
export type VmBackUp = z.infer<typeof VmBackUp>

/** The backups of a VM at a glance. */
export const BackupCoverage = z.strictObject({
  id: Id.meta({ 'x-reference': 'vms' }),
  name: z.string(),
  status: z.enum(['current', 'scheduled', 'overdue', 'failed', 'no-job', 'absent']).meta({
    description: 'scheduled: awaits its first backup; absent: the VM was deleted, or belongs to another installation',
  }),
  problem: z.string().nullable(),
  backupJobIds: z.array(Id).meta({ description: 'the enabled jobs that select it' }),
  backups: z.number().int(),
  lastBackupAt: Timestamp.nullable(),
  sizeBytes: z.number().meta({ description: 'of the disks in its newest backup' }),
  days: z.array(z.strictObject({ date: z.iso.date(), backups: z.number().int(), addedBytes: z.number() })).meta({
    description: 'those of the last 31 days that have backups',
  }),
})
export type BackupCoverage = z.infer<typeof BackupCoverage>
export const BackupCoverageList = listOf(BackupCoverage).extend({ problems })
export const BackupCoverageQuery = ListQuery.extend({ vmId: Id.optional(), timeZone: clockFields.timeZone })

import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { Schedule } from '../../core/lib/schedule.schema.ts'
import { tagProjects } from '../../model/projects/tag-projects.schema.ts'
import { TagsInput } from '../../model/vms/vm.schema.ts'
import { BackupName } from '../targets/target.schema.ts'
import { DEFAULT_RETRIES } from './retry.rules.ts'

const count = (max: number, description: string) => z.number().int().min(0).max(max).default(0).meta({ description })

/** A backup is kept if any rule keeps it. Periods without a backup do not count. */
export const BackupRetention = z
  .strictObject({
    last: count(500, 'the newest backups'),
    daily: count(400, 'the last backup of this many days'),
    weekly: count(260, 'the same for weeks, which begin on Monday'),
    monthly: count(120, 'the same for months'),
    yearly: count(30, 'the same for years'),
  })
  .refine(rules => Object.values(rules).some(each => each > 0), 'keep at least one backup')
export type BackupRetention = z.infer<typeof BackupRetention>

const ids = z.array(Id).max(500)

export const BackupJobConfig = z.strictObject({
  enabled: z.boolean().meta({ description: 'a disabled job only runs on request, and its backups do not expire' }),
  backupTargetId: Id,
  allVms: z.boolean().meta({ description: 'including those that are created later' }),
  vmIds: ids,
  tags: TagsInput.meta({ description: 'VMs with any of these tags' }),
  tagProjects,
  folderIds: ids.meta({ description: 'VMs in these folders, at any depth' }),
  excludedVmIds: ids,
  schedule: Schedule,
  retention: BackupRetention,
  quiesce: z.boolean().meta({ description: 'freezes the file systems of guests whose agent responds' }),
  includeSettings: z.boolean().meta({ description: 'each host that takes part also stores a report of its settings' }),
  bandwidthMiBps: z.number().int().min(1).max(100_000).nullable().meta({ description: 'limit for each host' }),
  bootTestDays: z.number().int().min(1).max(365).nullable().meta({
    description: 'a new backup of each running VM gets a boot test at this interval',
  }),
  copyBackupTargetId: Id.nullable().meta({ description: 'a second target, to which each run copies its backups' }),
  copyRetention: BackupRetention.nullable().meta({ description: 'on the second target; null for the same' }),
  retries: z
    .number()
    .int()
    .min(0)
    .max(5)
    .optional()
    .meta({
      description: `how often a run tries a VM again after an error that may pass; ${DEFAULT_RETRIES} when absent`,
    }),
  excludedDisks: z
    .array(z.strictObject({ vmId: Id, id: Id.meta({ description: 'of a disk of that VM' }) }))
    .max(500)
    .optional(),
  reportChannelIds: z.array(Id).max(32).optional().meta({
    description: 'notification channels that get a report of each run',
    'x-reference': 'notification-channels',
  }),
})
export type BackupJobConfig = z.infer<typeof BackupJobConfig>
const { shape } = BackupJobConfig

export const BackupJobCreate = z.strictObject({
  name: BackupName,
  enabled: shape.enabled.default(true),
  backupTargetId: Id,
  allVms: shape.allVms.default(false),
  vmIds: ids.default([]),
  tags: shape.tags.default([]),
  tagProjects,
  folderIds: shape.folderIds.default([]),
  excludedVmIds: ids.default([]),
  schedule: Schedule,
  retention: BackupRetention.default({ last: 0, daily: 7, weekly: 4, monthly: 6, yearly: 0 }),
  quiesce: shape.quiesce.default(true),
  includeSettings: shape.includeSettings.default(true),
  bandwidthMiBps: shape.bandwidthMiBps.default(null),
  bootTestDays: shape.bootTestDays.default(null),
  copyBackupTargetId: shape.copyBackupTargetId.default(null),
  copyRetention: shape.copyRetention.default(null),
  retries: shape.retries,
  excludedDisks: shape.excludedDisks,
  reportChannelIds: shape.reportChannelIds,
})
export const BackupJobUpdate = BackupJobConfig.extend({ name: BackupName }).partial()

export const BackupJob = z.strictObject({
  id: Id,
  name: BackupName,
  config: BackupJobConfig,
  state: z.strictObject({
    vms: z.number().int().meta({ description: 'how many it selects now' }),
    problem: z.string().nullable().meta({ description: 'it selects no VM, or a VM or folder that has been deleted' }),
    nextAt: Timestamp.nullable(),
    lastBackupAt: Timestamp.nullable(),
    failures: z.array(z.strictObject({ vmId: Id, vmName: z.string(), message: z.string() })).meta({
      description: 'VMs whose last backup failed',
    }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type BackupJob = z.infer<typeof BackupJob>

export const BackupJobRunQuery = z.strictObject({
  hostId: Id.optional().meta({ description: 'backs up only the VMs of this host' }),
})

import { z } from 'zod'
import { Id, Timestamp } from '../core/api/common.schema.ts'
import { defineCollection, defineKind, defineRecord, type Resource } from '../core/kinds/declarations.ts'
import { tagProjectsReference } from '../model/projects/tag-projects.rules.ts'
import { BackupBootTest } from './catalog/backup.schema.ts'
import { BackupJobConfig } from './jobs/job.schema.ts'
import { BackupAccess, BackupName, BackupUsage, targetSettings } from './targets/target.schema.ts'

const permissions = { read: 'backups:read', write: 'backups:write' } as const
const common = { scope: 'shared', nameSchema: BackupName, permissions } as const

const PassphraseChange = z.strictObject({
  former: z.string(),
  /** It is only revoked on request, so that other installations can switch first. */
  isFormerKept: z.boolean(),
  /** The repositories that the former passphrase still opens. */
  remaining: z.array(z.strictObject({ id: z.string(), hasNewKey: z.boolean() })),
})
export type PassphraseChange = z.infer<typeof PassphraseChange>

/** Contains secrets: only `viewOf` may turn it into a response. */
const TargetRecord = z.strictObject({
  location: BackupAccess,
  passphrase: z.string(),
  passphraseChange: PassphraseChange.optional(),
  repositoryId: z.string(),
  ...targetSettings,
})
export type StoredTarget = Resource<z.infer<typeof TargetRecord>>

export const targetKind = defineKind({
  ...common,
  name: 'backup-targets',
  noun: 'backup target',
  restore: { never: 'A target is added from its recovery sheet, before a report can be read.' },
  config: TargetRecord,
  secrets: {
    'config.passphrase': 'backup-passphrase',
    'config.passphraseChange.former': 'former-backup-passphrase',
    'config.location.secretAccessKey': 's3-secret-key',
    'config.location.password': 'smb-password',
  },
  references: { poolId: { to: 'pools', ids: ({ location }) => (location.type === 'pool' ? [location.poolId] : []) } },
})

export type StoredJob = Resource<BackupJobConfig>

export const jobKind = defineKind({
  ...common,
  name: 'backup-jobs',
  noun: 'backup job',
  restore: 'preselected',
  config: BackupJobConfig,
  protects: 'backup',
  staysInCluster: true,
  references: {
    backupTargetId: { to: 'backup-targets', ids: config => [config.backupTargetId] },
    copyBackupTargetId: { to: 'backup-targets', ids: config => [config.copyBackupTargetId] },
    vmIds: { to: 'vms', ids: config => config.vmIds, weak: true },
    excludedVmIds: { to: 'vms', ids: config => config.excludedVmIds, weak: true },
    folderIds: { to: 'folders', ids: config => config.folderIds, weak: true },
    projectIds: tagProjectsReference,
    reportChannelIds: { to: 'notification-channels', ids: config => config.reportChannelIds ?? [], weak: true },
  },
})

/** Backups are only stored in their repositories. Their events have the id of the target. */
defineCollection({ name: 'backups', noun: 'backup', servedBy: 'compute', permissions })

defineCollection({ name: 'file-restores', noun: 'file restore', servedBy: 'holder', permissions })

/** What is known about one repository. */
const repositoryStatus = {
  usage: BackupUsage,
  /** Null while deleted backups wait for their space to be freed. */
  prunedAt: Timestamp.nullable(),
  verifiedAt: Timestamp,
  /** The part of the data that was read last. */
  verifiedPart: z.number().int(),
  /** When each part was read last. */
  partsReadAt: z.array(Timestamp.nullable()),
  /** Names the backups that are gone, although this installation did not delete them. */
  missing: z.string().nullable(),
  /** What verification found, and what to do about it. */
  damage: z.string().nullable(),
  damagedPacks: z.array(z.string()),
}

const TargetStatus = z
  .strictObject({
    ...repositoryStatus,
    /** The USB drive that it uses; null while none is connected. */
    drive: z.string().nullable(),
    /** The USB drives that it has used before. */
    away: z.array(z.strictObject(repositoryStatus).partial().extend({ id: z.string(), leftAt: Timestamp })),
    /** Changes whenever a host adds or deletes backups, so that the others read the list again. */
    contentId: Id,
    /** Why it could not be read the last time. */
    accessError: z.string().nullable(),
    maintainedAt: Timestamp,
    maintenanceError: z.string().nullable(),
    /** The last VM with changes that its bitmaps had missed. */
    untracked: z.strictObject({ vmName: z.string(), at: Timestamp }),
  })
  .partial()
export type TargetStatus = z.infer<typeof TargetStatus>

export const statusRecord = defineRecord({
  key: 'settings/backup-status-',
  schema: TargetStatus,
  scope: { follows: 'backup-targets' },
})

const BootTest = z.strictObject({ targetId: Id, vmId: Id, backupId: z.string(), hostId: Id, result: BackupBootTest })
export type StoredBootTest = z.infer<typeof BootTest>

/** Its id is that of the target, followed by that of the VM. */
export const bootTestRecord = defineRecord({
  key: 'settings/backup-boot-test-',
  schema: BootTest,
  scope: { follows: ({ targetId }: StoredBootTest) => ({ kind: 'backup-targets', id: targetId }) },
})

const Attempt = z.strictObject({
  /** Of the job. */
  id: Id,
  /** What was due until then is done, with or without success. */
  doneAt: Timestamp,
  succeededAt: Timestamp.nullable(),
  error: z.string().nullable(),
})
export type Attempt = z.infer<typeof Attempt>

/** By VM rather than by host, so that a VM that migrates is neither skipped nor backed up twice. */
export const attemptsRecord = defineRecord({
  key: 'settings/backup-attempts-',
  schema: z.strictObject({ jobs: z.array(Attempt) }),
  scope: { follows: 'vms' },
})

/** The backup that a VM still depends on during an instant restore. */
export const backupBehindVmRecord = defineRecord({
  key: 'settings/backup-behind-vm-',
  schema: z.strictObject({ targetId: z.string(), backupId: z.string() }),
  scope: { follows: 'vms' },
})

import { z } from 'zod'
import { Id, listOf, Name, Timestamp } from '../../core/api/common.schema.ts'
import { clockFields } from '../../core/lib/schedule.schema.ts'
import { NfsSourceInput } from '../../storage/types/nfs/source.schema.ts'
import { BackupDrive, UsbBackupLocation } from '../usb/drive.schema.ts'
import { originOf, trimSlashes } from './location.rules.ts'
import { parseShare, shareName } from './share.rules.ts'

/** Of a target or a job. It may contain spaces: no tool uses it. */
export const BackupName = z
  .string()
  .trim()
  .min(1)
  .max(80)
  .regex(/^[^/\p{C}]+$/u, 'must not contain "/"')

const key = () =>
  z
    .string()
    .trim()
    .min(1)
    .max(256)
    .regex(/^[ -~]*$/, 'contains an invalid character')

const s3Fields = {
  type: z.literal('s3'),
  endpoint: z
    .string()
    .trim()
    .max(300)
    .refine(text => originOf(text) !== undefined, 'enter the server without the bucket, such as https://s3.example.com')
    .overwrite(text => originOf(text) ?? text),
  region: z
    .string()
    .trim()
    .regex(/^[\w-]{1,64}$/, 'enter a region, such as eu-central-1')
    .optional()
    .meta({ description: 'by default taken from the endpoint, or us-east-1' }),
  bucket: z
    .string()
    .trim()
    .max(255)
    .overwrite(text => trimSlashes(text.replace(/^s3:\/\//i, '')))
    .regex(/^[A-Za-z0-9][\w.-]{2,}$/, 'enter only the name of the bucket'),
  prefix: z
    .string()
    .trim()
    .max(200)
    .overwrite(trimSlashes)
    .regex(/^(\w[\w.-]*(\/|$))*$/, 'use letters, digits, ".", "-", "_" and "/"')
    .default(''),
  accessKeyId: key(),
  caCertificate: z.string().max(16_384).optional().meta({ description: 'PEM; trusted instead of the public CAs' }),
  useProxy: z.boolean().optional().meta({ description: 'connect through the HTTP proxy, if one is configured' }),
  lockDays: z.number().int().min(2).max(3650).optional().meta({
    description: 'Object Lock in compliance mode: what is written cannot be deleted for this many days',
  }),
  asOf: z.iso.datetime({ offset: true }).optional().meta({
    description: 'reads a versioned bucket as it was at this time; the target is read-only',
  }),
}

export const NfsBackupLocation = NfsSourceInput.safeExtend({
  directory: Name.default('limiquantix-backups').meta({ description: 'of the repository, directly in the export' }),
})
export type NfsBackupLocation = z.infer<typeof NfsBackupLocation>

const smbFields = {
  type: z.literal('smb'),
  share: z
    .string()
    .max(500)
    .check(context => {
      const share = parseShare(context.value)
      if ('problem' in share) context.issues.push({ code: 'custom', message: share.problem, input: context.value })
      else context.value = shareName(share)
    })
    .meta({ description: 'with its server, and optionally a folder, as in `//files.example/backups/site`' }),
  directory: Name.default('limiquantix-backups').meta({ description: 'of the repository, directly in `share`' }),
  user: z
    .string()
    .trim()
    .min(1)
    .max(200)
    .regex(/^[^,=\p{C}]*$/u, 'contains an invalid character')
    .meta({ description: 'such as `backup`, `CORP\\backup` or `backup@corp.example`' }),
}
export const SmbBackupLocation = z.strictObject(smbFields)
export const SmbBackupAccess = z.strictObject({
  ...smbFields,
  password: z
    .string()
    .min(1)
    .max(127)
    .regex(/^\P{C}*$/u, 'contains an invalid character')
    .meta({ writeOnly: true }),
})
export type SmbBackupAccess = z.infer<typeof SmbBackupAccess>

export const PoolBackupLocation = z.strictObject({ type: z.literal('pool'), poolId: Id })
export const S3BackupLocation = z.strictObject(s3Fields)
export const S3BackupAccess = z.strictObject({ ...s3Fields, secretAccessKey: key().meta({ writeOnly: true }) })

export const BackupLocation = z.discriminatedUnion('type', [
  S3BackupLocation,
  NfsBackupLocation,
  PoolBackupLocation,
  UsbBackupLocation,
  SmbBackupLocation,
])
export type BackupLocation = z.infer<typeof BackupLocation>

/** A location with its secret. */
export const BackupAccess = z.discriminatedUnion('type', [
  S3BackupAccess,
  NfsBackupLocation,
  PoolBackupLocation,
  UsbBackupLocation,
  SmbBackupAccess,
])
export type BackupAccess = z.infer<typeof BackupAccess>

export const targetSettings = {
  readOnly: z.boolean().meta({ description: 'only for restores: no backups are added or deleted' }),
  maintenance: z.strictObject(clockFields).meta({ description: 'when retention and verification run each day' }),
  verifyDays: z.number().int().min(0).max(256).meta({
    description: 'all data is read back over this many days; with 0, only the structure is checked',
  }),
  quotaGiB: z.number().int().min(1).max(1e9).nullable().meta({
    description: 'an alert is raised as the repository approaches this size; it is not enforced',
  }),
}

export const BackupUsage = z.strictObject({
  usedBytes: z.number(),
  freeBytes: z.number().nullable().meta({ description: 'of the file system; null for S3' }),
  capacityBytes: z.number().nullable(),
})

export const BackupTarget = z.strictObject({
  id: Id,
  name: BackupName,
  config: z.strictObject({ location: BackupLocation, ...targetSettings }),
  state: z.strictObject({
    address: z.string(),
    repositoryId: z.string(),
    hostId: Id.nullable().meta({ description: 'the only host that can use it; null when all can' }),
    status: z.enum(['healthy', 'warning', 'damaged', 'unavailable']),
    problem: z.string().nullable(),
    usage: BackupUsage.nullable(),
    verifiedAt: Timestamp.nullable(),
    formerPassphrase: z
      .strictObject({
        isKept: z.boolean().meta({ description: 'it is only revoked on request' }),
        waitingDrives: z.array(z.string()).meta({ description: 'names of the USB drives that have to be plugged in' }),
      })
      .optional()
      .meta({ description: 'present while the passphrase before the last change is still valid' }),
    drives: z
      .array(BackupDrive.extend({ isInUse: z.boolean(), lastUsedAt: Timestamp.nullable() }))
      .optional()
      .meta({ description: 'of a USB target; its backups, usage and verification are those of the drive in use' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type BackupTarget = z.infer<typeof BackupTarget>
export const BackupTargetList = listOf(BackupTarget)

const MIN_PASSPHRASE = 16
const Passphrase = z
  .string()
  .trim()
  .min(1)
  .max(256)
  .regex(/^\P{C}*$/u, 'contains an invalid character')

const isLongEnough = ({ existing, passphrase }: { existing: boolean; passphrase: string }) =>
  existing || passphrase.length >= MIN_PASSPHRASE
const TOO_SHORT = { path: ['passphrase'], error: `use at least ${MIN_PASSPHRASE} characters` }

export const BackupPassphraseChange = z
  .strictObject({
    passphrase: Passphrase.meta({ description: 'the new one; it is never returned' }),
    existing: z.boolean().default(false).meta({ description: 'the repository has it already, and is not changed' }),
    keepFormer: z.boolean().default(false).meta({ description: 'the former one stays valid until it is revoked' }),
  })
  .refine(isLongEnough, TOO_SHORT)
export type BackupPassphraseChange = z.infer<typeof BackupPassphraseChange>

export const BackupTargetCreate = z
  .strictObject({
    name: BackupName,
    location: BackupAccess,
    passphrase: Passphrase.meta({ description: 'encrypts the repository; it is never returned' }),
    existing: z.boolean().default(false).meta({ description: 'connects a repository instead of creating one' }),
    readOnly: targetSettings.readOnly.default(false),
    maintenance: targetSettings.maintenance.default({ time: '12:00', timeZone: 'UTC' }),
    verifyDays: targetSettings.verifyDays.default(30),
    quotaGiB: targetSettings.quotaGiB.default(null),
  })
  .refine(isLongEnough, TOO_SHORT)
export type BackupTargetCreate = z.infer<typeof BackupTargetCreate>

export const BackupTargetUpdate = z
  .strictObject({
    name: BackupName,
    location: BackupAccess.meta({ description: 'a new address, keys or password for the same repository' }),
    ...targetSettings,
  })
  .partial()
export type BackupTargetUpdate = z.infer<typeof BackupTargetUpdate>

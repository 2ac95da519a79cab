import type { BackupDrive, BackupLocation, BackupTargetCreate } from '../../../../../mgmt/api-types.ts'

export const EMPTY_LOCATION = {
  type: 's3' as BackupLocation['type'],
  endpoint: '',
  region: '',
  bucket: '',
  prefix: '',
  accessKeyId: '',
  secretAccessKey: '',
  caCertificate: '',
  useProxy: false,
  lockDays: null as number | null,
  /** Local time, or ISO 8601. */
  asOf: '',
  server: '',
  version: '4' as '4' | '3',
  share: '',
  user: '',
  password: '',
  directory: 'limiquantix-backups',
  poolId: '',
  hostId: '',
  drive: null as BackupDrive | null,
}
export type LocationDraft = typeof EMPTY_LOCATION

export function draftOf(location: BackupLocation): LocationDraft {
  const draft: LocationDraft = Object.assign({ ...EMPTY_LOCATION }, location)
  return location.type === 'nfs' ? { ...draft, server: `${location.server}:${location.path}` } : draft
}

export function locationOf(draft: LocationDraft): BackupTargetCreate['location'] {
  const { type, endpoint, region, bucket, prefix, accessKeyId, secretAccessKey, caCertificate, lockDays, asOf } = draft
  if (type === 'pool') return { type, poolId: draft.poolId }
  if (type === 'usb') return { type, hostId: draft.hostId, drives: draft.drive ? [draft.drive] : [] }
  if (type === 'nfs') return { type, server: draft.server, version: draft.version, directory: draft.directory.trim() }
  if (type === 'smb')
    return { type, share: draft.share, directory: draft.directory.trim(), user: draft.user, password: draft.password }
  return {
    type,
    endpoint,
    bucket,
    prefix,
    accessKeyId,
    secretAccessKey,
    ...(region.trim() && { region }),
    ...(caCertificate.trim() && { caCertificate }),
    useProxy: draft.useProxy,
    ...(lockDays !== null && { lockDays }),
    ...(asOf && { asOf: new Date(asOf).toISOString() }),
  }
}

export function missingIn(draft: LocationDraft): string | null {
  if (draft.type === 'pool') return draft.poolId ? null : 'Choose a pool first'
  if (draft.type === 'usb') return draft.drive?.name.trim() ? null : 'Select or format a drive, and name it'
  if (draft.type === 'nfs') return draft.server.trim() ? null : 'Enter the export first'
  if (draft.type === 'smb')
    return draft.share.trim() && draft.user.trim() && draft.password ? null : 'Enter the share and its login first'
  if (!draft.endpoint.trim() || !draft.bucket.trim()) return 'Enter the endpoint and the bucket first'
  return draft.accessKeyId.trim() && draft.secretAccessKey.trim() ? null : 'Enter both access keys first'
}

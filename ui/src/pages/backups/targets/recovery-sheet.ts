import type { Pool } from '../../../../../mgmt/api-types.ts'
import { originOf, trimSlashes, USB_DIRECTORY } from '../../../../../mgmt/src/backups/targets/location.rules.ts'
import { diskIdsIn, needsPassphrase } from '../../../../../mgmt/src/storage/encryption/source.rules.ts'
import { POOL_DIRECTORY } from '../../../../../mgmt/src/storage/pools/directory.rules.ts'
import type { LocationDraft } from './target-draft.ts'

/** 32 characters, without those that are mistaken for each other on paper. */
const ALPHABET = 'abcdefghijkmnpqrstuvwxyz23456789'

/** 125 random bits in five groups. */
export const newPassphrase = (): string =>
  Array.from({ length: 5 }, () =>
    [...crypto.getRandomValues(new Uint8Array(5))].map(byte => ALPHABET[byte % 32]).join(''),
  ).join('-')

export interface SheetPool {
  name: string
  source: Pool['config']['source']
  hostName: string
}

interface Place {
  facts: string[]
  repository: string
  /** What has to be done before the target can be added. */
  firstStep?: string
}

/** The settings report has the address of a pool too, but it is inside that pool. */
function placeInPool({ name, source, hostName }: SheetPool): Place {
  const at = (facts: string[]) => ({
    facts: [`Storage pool: ${name}`, ...facts, `Directory: ${POOL_DIRECTORY}`],
    repository: `MOUNT_POINT/${POOL_DIRECTORY}`,
  })
  if (source?.type === 'nfs')
    return {
      ...at([`NFS export: ${source.server}:${source.path}`, `NFS version: ${source.version ?? 4}`]),
      firstStep: 'Do not add the pool yet: in the next steps, choose NFS with the export and the directory above.',
    }
  if (source?.type === 'disk')
    return {
      ...at([
        `Host: ${hostName}`,
        ...diskIdsIn(source).map(id => `Disk: /dev/disk/by-id/${id}`),
        ...(needsPassphrase(source) ? ['Passphrase of the pool: not on this sheet. Keep it separately.'] : []),
      ]),
      firstStep: 'Connect the disk above. Choose Storage pools > Create pool > Disk, and select it. Do not erase it.',
    }
  return {
    ...at([`Host: ${hostName}, on its system disk`]),
    firstStep: 'Install the host on the same disk with Reinstall, which keeps its local storage.',
  }
}

function placeOf(draft: LocationDraft, pool: SheetPool | undefined): Place {
  if (draft.type === 'pool') return pool ? placeInPool(pool) : { facts: [], repository: '' }
  if (draft.type === 'usb')
    return { facts: ['USB drives (XFS), each with a complete repository'], repository: `MOUNT_POINT/${USB_DIRECTORY}` }
  if (draft.type === 'nfs')
    return {
      facts: [`NFS export: ${draft.server}`, `Directory: ${draft.directory}`],
      repository: `MOUNT_POINT/${draft.directory}`,
    }
  if (draft.type === 'smb')
    return {
      facts: [
        `SMB share: ${draft.share}`,
        `Directory: ${draft.directory}`,
        `User: ${draft.user}`,
        'Password: not on this sheet. Keep it separately, or set a new one on the server.',
      ],
      repository: `MOUNT_POINT/${draft.directory}`,
    }
  const endpoint = originOf(draft.endpoint.trim()) ?? draft.endpoint
  const [bucket, prefix] = [draft.bucket.trim().replace(/^s3:/i, ''), draft.prefix.trim()].map(trimSlashes)
  return {
    facts: [
      `S3 endpoint: ${endpoint}`,
      `Region: ${draft.region || '(automatic)'}`,
      `Bucket: ${bucket}`,
      `Prefix: ${prefix || '(none)'}`,
      `Access key ID: ${draft.accessKeyId}`,
      'Secret access key: not on this sheet. Keep it separately, or create a new key on the S3 server.',
    ],
    repository: `s3:${endpoint}/${trimSlashes(`${bucket}/${prefix}`)}`,
  }
}

/** All that is needed to reach the backups when the hosts are lost, as text to print. */
export function recoverySheet(name: string, draft: LocationDraft, passphrase: string, pool?: SheetPool): string {
  const { facts, repository, firstStep } = placeOf(draft, pool)
  const steps = [
    ...(firstStep ? [firstStep] : []),
    'Choose Backups > Add target > Existing repository.',
    'Enter the location and the passphrase above.',
    'Select a virtual machine, and choose Restore.',
  ]
  return `LimiQuantix recovery sheet: backup target ${name}

Print this sheet and keep it away from the hosts. Without the passphrase,
the backups cannot be restored.

Passphrase: ${passphrase}

${facts.join('\n')}

To restore on a new host
${steps.map((step, index) => `  ${index + 1}. ${step}`).join('\n')}

To read a disk with restic alone${draft.type === 's3' ? '\n  export AWS_ACCESS_KEY_ID=... AWS_SECRET_ACCESS_KEY=...' : ''}
  export RESTIC_REPOSITORY=${repository}
  restic snapshots
  restic ls SNAPSHOT
  restic dump SNAPSHOT /DISK.raw > disk.raw
`
}

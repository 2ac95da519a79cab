import { ApiError } from '../../core/api/errors.ts'
import { formatSize } from '../../core/lib/size.ts'
import type { StoredTarget, TargetStatus } from '../backup.kind.ts'
import { absenceOf } from '../usb/rotation.rules.ts'
import { addressOf } from './location.rules.ts'
import { formerPassphraseOf, passphraseFindings } from './passphrase.rules.ts'
import type { BackupAccess, BackupLocation, BackupTarget } from './target.schema.ts'

const FULL = { warning: 0.85, critical: 0.95 }
const UNTRACKED_SHOWN_MS = 7 * 86_400_000

export const targetRef = ({ id, name }: { id: string; name: string }) => ({ kind: 'backup-targets', id, name })

export const isOfThePast = (location: BackupAccess): boolean => location.type === 's3' && location.asOf !== undefined

export function requireWritable({ name, config }: StoredTarget): void {
  if (config.readOnly)
    throw new ApiError('illegal_state', `The backup target "${name}" is read-only. Edit it, or choose another target.`)
}

export const targetWithDrive = (targets: readonly StoredTarget[], drive: string): StoredTarget | undefined =>
  targets.find(({ config: { location } }) => location.type === 'usb' && location.drives.some(({ id }) => id === drive))

export function refuseTakenDrives(targets: readonly StoredTarget[], location: BackupAccess): void {
  const other = location.type === 'usb' && location.drives.map(({ id }) => targetWithDrive(targets, id)).find(Boolean)
  if (other) throw new ApiError('in_use', `The target "${other.name}" already has this USB drive.`)
}

export interface Finding {
  topic: 'unavailable' | 'damaged' | 'missing' | 'space' | 'maintenance' | 'tracking' | 'passphrase'
  severity: 'warning' | 'critical'
  title: string
  message: string
}

function spaceFindings({ name, config }: StoredTarget, { usage }: TargetStatus): Finding[] {
  if (usage === undefined || config.readOnly) return []
  const { usedBytes, freeBytes, capacityBytes } = usage
  const quota = config.quotaGiB === null ? null : config.quotaGiB * 1024 ** 3
  const [tightest] = [
    ...(capacityBytes && freeBytes !== null ? [{ free: freeBytes, share: 1 - freeBytes / capacityBytes }] : []),
    ...(quota ? [{ free: Math.max(0, quota - usedBytes), share: usedBytes / quota }] : []),
  ].sort((a, b) => b.share - a.share)
  if (tightest === undefined || tightest.share < FULL.warning) return []
  const isCritical = tightest.share >= FULL.critical
  return [
    {
      topic: 'space',
      severity: isCritical ? 'critical' : 'warning',
      title: `Backup target ${name} is ${isCritical ? 'nearly full' : 'filling up'}`,
      message: `Free space: ${formatSize(tightest.free)}. Add capacity, or keep fewer backups.`,
    },
  ]
}

export const missingMessage = (names: string): string =>
  `These backups are gone, and this installation did not delete them: ${names}. Nothing is deleted until you recover them, or accept their loss by repairing the target.`

/** What is wrong with a target, the worst first. */
export function findingsOf(target: StoredTarget, status: TargetStatus, now: number): Finding[] {
  const { accessError, damage, missing, maintenanceError, untracked } = status
  const subject = `Backup target ${target.name}`
  const { location } = target.config
  // Not critical: it is so during each swap. A job that fails meanwhile raises its own alert.
  if (location.type === 'usb' && status.drive === null)
    return [
      { topic: 'unavailable', severity: 'warning', title: `${subject} has no drive`, message: absenceOf(location) },
    ]
  const found: Finding[] = []
  if (accessError)
    found.push({
      topic: 'unavailable',
      severity: 'critical',
      title: `${subject} is not available`,
      message: accessError,
    })
  if (missing) {
    const title = `Backups are missing from the target ${target.name}`
    found.push({ topic: 'missing', severity: 'critical', title, message: missingMessage(missing) })
  }
  if (damage) found.push({ topic: 'damaged', severity: 'critical', title: `${subject} is damaged`, message: damage })
  if (maintenanceError && found.length === 0) {
    const title = `Maintenance of the backup target ${target.name} failed`
    found.push({ topic: 'maintenance', severity: 'warning', title, message: maintenanceError })
  }
  found.push(...spaceFindings(target, status), ...passphraseFindings(target))
  if (untracked && now - Date.parse(untracked.at) < UNTRACKED_SHOWN_MS) {
    const title = `Earlier backups of ${untracked.vmName} may be incomplete`
    const message = `A disk of ${untracked.vmName} had changes that were not tracked. Backups from ${untracked.at.slice(0, 10)} on contain them.`
    found.push({ topic: 'tracking', severity: 'warning', title, message })
  }
  return found
}

function withoutSecret(location: BackupAccess): BackupLocation {
  if (location.type === 'smb') {
    const { password: _, ...shown } = location
    return shown
  }
  if (location.type !== 's3') return location
  const { secretAccessKey: _, ...shown } = location
  return shown
}

const driveView = (drive: { id: string; name: string }, status: TargetStatus) => ({
  ...drive,
  isInUse: drive.id === status.drive,
  lastUsedAt: status.away?.find(({ id }) => id === drive.id)?.leftAt ?? null,
})

export function viewOf(
  target: StoredTarget,
  status: TargetStatus,
  { hostId, poolName, now }: { hostId: string | undefined; poolName: string | undefined; now: number },
): BackupTarget {
  const { id, name, createdAt, updatedAt } = target
  const { location, repositoryId, readOnly, maintenance, verifyDays, quotaGiB } = target.config
  const [worst] = findingsOf(target, status, now)
  const topic = worst?.topic === 'missing' ? 'damaged' : (worst?.topic ?? 'healthy')
  return {
    id,
    name,
    config: { location: withoutSecret(location), readOnly, maintenance, verifyDays, quotaGiB },
    state: {
      address: addressOf(location, poolName),
      repositoryId,
      hostId: hostId ?? null,
      status: topic === 'healthy' || topic === 'unavailable' || topic === 'damaged' ? topic : 'warning',
      problem: worst?.message ?? null,
      usage: status.usage ?? null,
      verifiedAt: status.verifiedAt ?? null,
      formerPassphrase: formerPassphraseOf(target.config),
      ...(location.type === 'usb' && { drives: location.drives.map(drive => driveView(drive, status)) }),
    },
    createdAt,
    updatedAt,
  }
}

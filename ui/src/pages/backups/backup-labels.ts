import type { Backup, BackupBootTest, BackupCoverage, BackupJob, BackupTarget } from '../../../../mgmt/api-types.ts'
import type { Tone } from '../../ui/Badge.tsx'

type Shown = { tone: Tone; label: string }

export const COVERAGE: Record<BackupCoverage['status'], Shown> = {
  failed: { tone: 'bad', label: 'Failed' },
  overdue: { tone: 'bad', label: 'Overdue' },
  'no-job': { tone: 'warn', label: 'No job' },
  scheduled: { tone: 'info', label: 'Scheduled' },
  current: { tone: 'ok', label: 'Up to date' },
  absent: { tone: 'neutral', label: 'Backups only' },
}

export const TARGET_STATUS: Record<BackupTarget['state']['status'], Shown> = {
  healthy: { tone: 'ok', label: 'Healthy' },
  warning: { tone: 'warn', label: 'Warning' },
  damaged: { tone: 'bad', label: 'Damaged' },
  unavailable: { tone: 'bad', label: 'Not available' },
}

export const BOOT_TEST: Record<BackupBootTest['status'], Shown> = {
  passed: { tone: 'ok', label: 'Passed' },
  unconfirmed: { tone: 'info', label: 'Unconfirmed' },
  failed: { tone: 'bad', label: 'Failed' },
}

export const VERIFICATION: Record<NonNullable<Backup['verification']>, Shown> = {
  verified: { tone: 'ok', label: 'Verified' },
  unverified: { tone: 'neutral', label: 'Not verified' },
  damaged: { tone: 'bad', label: 'Damaged' },
}

export const CONSISTENCY: Record<Backup['consistency'], string> = {
  offline: 'VM was off',
  quiesced: 'Quiesced',
  crash: 'Crash-consistent',
}

export const originOf = ({ installation }: Backup): string => installation?.name ?? 'another installation'

/** "7 daily, 4 weekly" */
export const retentionText = (retention: BackupJob['config']['retention']): string =>
  Object.entries(retention)
    .filter(([, count]) => count > 0)
    .map(([period, count]) => (period === 'last' ? `last ${count}` : `${count} ${period}`))
    .join(', ')

export const optionOf = ({ id, name }: { id: string; name: string }) => ({ value: id, label: name })

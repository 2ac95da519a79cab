import type { TimelineEntry, TimelineGap } from '../../../../mgmt/api-types.ts'
import { wordsOfKey } from '../../../../mgmt/src/core/api/field-words.rules.ts'
import type { Tone } from '../../ui/Badge.tsx'

export const KINDS: Record<TimelineEntry['kind'], string> = {
  task: 'Task',
  failover: 'Failover',
  alert: 'Alert',
  audit: 'Request',
}

export const STATUSES: Record<TimelineEntry['status'], { tone: Tone; label: string }> = {
  running: { tone: 'info', label: 'Running' },
  succeeded: { tone: 'ok', label: 'Succeeded' },
  failed: { tone: 'bad', label: 'Failed' },
  cancelled: { tone: 'neutral', label: 'Cancelled' },
  refused: { tone: 'warn', label: 'Refused' },
  critical: { tone: 'bad', label: 'Critical' },
  warning: { tone: 'warn', label: 'Warning' },
  info: { tone: 'info', label: 'Info' },
  resolved: { tone: 'ok', label: 'Resolved' },
}

export const PROBLEMS = 'failed,critical,warning'

export const isOfSilentHost = ({ host }: TimelineEntry, gaps: readonly TimelineGap[]): boolean =>
  gaps.some(({ hostId }) => hostId === host?.id)

/** What became of a task is not known while its host is not responding. */
export const statusOf = (entry: TimelineEntry, gaps: readonly TimelineGap[]): { tone: Tone; label: string } =>
  entry.status === 'running' && isOfSilentHost(entry, gaps)
    ? { tone: 'neutral', label: 'Unknown' }
    : STATUSES[entry.status]

/** `memoryMiB` becomes "Memory (MiB)", and `startOrder.delaySeconds` "Start order › delay seconds". */
export const fieldLabel = (field: string): string =>
  field
    .split('.')
    .map(wordsOfKey)
    .join(' › ')
    .replace(/^[a-z](?![A-Z])/, letter => letter.toUpperCase())

export const valueLabel = (value: string | null): string =>
  value === null ? 'none' : value === 'true' ? 'yes' : value === 'false' ? 'no' : value

/** "Memory (MiB): 2048 → 4096" */
export function changeLabel({ field, from, to, hidden }: TimelineEntry['changes'][number]): string {
  if (hidden) return `${fieldLabel(field)}: changed`
  return `${fieldLabel(field)}: ${from === null ? '' : `${valueLabel(from)} → `}${valueLabel(to)}`
}

import { formatDuration } from '../../../../../automation/commands/text.ts'
import type { HostMirror } from '../../../../../mgmt/api-types.ts'
import type { Tone } from '../../../ui/Badge.tsx'
import { formatBytes, formatRate } from '../../../util/units.ts'

export { describeLoss, diskLabel } from '../../../../../mgmt/src/host/mirror/loss.rules.ts'

type Disk = HostMirror['lost'][number]
type View = { tone: Tone; label: string; busy?: boolean }

export const MIRROR: Record<HostMirror['state'], View> = {
  none: { tone: 'neutral', label: 'One disk' },
  healthy: { tone: 'ok', label: 'Healthy' },
  degraded: { tone: 'warn', label: 'Degraded' },
  rebuilding: { tone: 'info', label: 'Rebuilding', busy: true },
}

const MEMBER: Record<HostMirror['members'][number]['state'], View> = {
  active: { tone: 'ok', label: 'Active' },
  rebuilding: { tone: 'info', label: 'Rebuilding', busy: true },
  failed: { tone: 'bad', label: 'Failed' },
}
const MISSING: View = { tone: 'bad', label: 'Missing' }

/** Rows for all members, including missing ones. */
export function rowsOf({ members, missing, lost }: HostMirror): { disk: Disk | null; view: View }[] {
  const gone = Array.from({ length: missing }, (_, index) => ({ disk: lost[index] ?? null, view: MISSING }))
  return [...members.map(member => ({ disk: member, view: MEMBER[member.state] })), ...gone]
}

/** For example "12 %, 3.2 GiB of 20 GiB, 120 MiB/s, about 5 min left". */
export function describeRebuild({ doneBytes, totalBytes, bytesPerSecond }: NonNullable<HostMirror['rebuild']>): string {
  const share = totalBytes > 0 ? `${Math.floor((doneBytes / totalBytes) * 100)} %` : null
  const rate = bytesPerSecond === null || bytesPerSecond === 0 ? null : bytesPerSecond
  const left = rate === null ? null : Math.ceil((totalBytes - doneBytes) / rate)
  return [
    ...[share, `${formatBytes(doneBytes)} of ${formatBytes(totalBytes)}`, rate && formatRate(rate)],
    left && `about ${formatDuration(left)} left`,
  ]
    .filter(Boolean)
    .join(', ')
}

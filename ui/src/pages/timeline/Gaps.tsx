import type { TimelineGap } from '../../../../mgmt/api-types.ts'
import { Notice } from '../../ui/Notice.tsx'
import { formatDateTime } from '../../util/time.ts'

function explain({ hostName, copiedSince, copiedUntil }: TimelineGap): string {
  if (copiedUntil === null) return `${hostName} is not responding, and no host that responds has a copy of its records.`
  const start = copiedSince === null ? '' : ` from ${formatDateTime(copiedSince)}`
  return `${hostName} is not responding. Its records${start} up to ${formatDateTime(copiedUntil)} are shown from copies on other hosts.`
}

/** Says whose records may be missing. */
export function Gaps({ gaps }: { gaps: readonly TimelineGap[] }) {
  if (gaps.length === 0) return null
  return (
    <Notice tone="warn" title="Records may be missing">
      <ul>
        {gaps.map(gap => (
          <li key={gap.hostId}>{explain(gap)}</li>
        ))}
      </ul>
    </Notice>
  )
}

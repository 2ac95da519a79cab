import { useLocation } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { formatDuration } from '../../../../../automation/commands/text.ts'
import type { VmwareAssessment, VmwareFit } from '../../../../../mgmt/api-types.ts'
import { Link, TextLink } from '../../../components/Link.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Meter } from '../../../ui/Meter.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { formatBytes } from '../../../util/units.ts'
import { VM_STATUS } from '../statuses.ts'
import { Sentences } from './VmDetails.tsx'

const STATUSES = ['ready', 'review', 'blocked', 'imported', 'skipped'] as const

function Fit({ fit: { title, status, unit, needed, available, message } }: { fit: VmwareFit }) {
  const format = unit === 'bytes' ? formatBytes : String
  const from = (wanted: VmwareFit['status']) => (status === wanted ? 0 : Number.POSITIVE_INFINITY)
  return (
    <Meter
      label={title}
      value={needed / Math.max(1, available)}
      detail={`${format(needed)} of ${format(available)}. ${message}`}
      warnAt={from('warning')}
      badAt={from('failed')}
    />
  )
}

const CopyTime = ({ copy: { seconds, bytes, mibPerSecond, largest } }: Pick<VmwareAssessment, 'copy'>) => (
  <Card title="Copy time">
    <p className="num text-lg font-semibold">{formatDuration(seconds)}</p>
    <p className="text-ink-2">
      For {formatBytes(bytes)}, at an assumed {mibPerSecond} MiB/s.
      {largest && ` The largest VM, ${largest.name}, takes ${formatDuration(largest.seconds)}.`}
    </p>
  </Card>
)

/** On the screen and on paper. `children` are its buttons. */
export function Summary({ summary, children }: { summary: VmwareAssessment; children?: ReactNode }) {
  const { verdict, product, readAt, vms, hardware, fit, issues, copy, notChecked } = summary
  const { pathname } = useLocation()
  const vmsWith = (statusOrIssue: string) => `${pathname}?tab=vms&show=${statusOrIssue}`
  const issueRows = issues.map(({ code, title, isBlocker, vms: count }) => ({
    key: code,
    cells: [
      <TextLink key="title" href={vmsWith(code)}>
        {title}
      </TextLink>,
      <StateBadge key="status" {...VM_STATUS[isBlocker ? 'blocked' : 'review']} />,
      count,
    ],
  }))
  return (
    <div className="flex flex-col gap-4">
      <div className="flex flex-wrap items-start gap-2">
        <div className="min-w-64 flex-1">
          <h2 className="text-lg font-semibold">{verdict}</h2>
          <p className="text-ink-3">{readAt ? `${product}, as of ${formatDateTime(readAt)}` : product}</p>
        </div>
        {children}
      </div>
      <div className="flex flex-wrap gap-4">
        {STATUSES.filter(status => vms[status] > 0).map(status => (
          <Link
            key={status}
            href={vmsWith(status)}
            className="min-w-28 flex-1 rounded-md border px-4 py-3 hover:bg-hover"
          >
            <span className="num block text-xl font-semibold">{vms[status]}</span>
            <StateBadge {...VM_STATUS[status]} />
          </Link>
        ))}
      </div>
      <div className="grid grid-cols-1 items-start gap-4 lg:grid-cols-2">
        <div className="flex flex-col gap-4">
          <Card title="Capacity">
            <div className="flex flex-col gap-4">
              <p className="text-ink-2">{hardware} Blocked VMs count too; those that are off need only storage.</p>
              {fit.map(each => (
                <Fit key={`${each.title} ${each.needed}`} fit={each} />
              ))}
            </div>
          </Card>
          <CopyTime copy={copy} />
        </div>
        <div className="flex flex-col gap-4">
          <Card title="Findings" padded={false}>
            <SimpleTable
              label="Findings"
              head={['Finding', 'Status', 'VMs']}
              rows={issueRows}
              empty="Nothing was found."
            />
          </Card>
          {notChecked.length > 0 && (
            <Card title="Not checked">
              <Sentences lines={notChecked} />
            </Card>
          )}
        </div>
      </div>
    </div>
  )
}

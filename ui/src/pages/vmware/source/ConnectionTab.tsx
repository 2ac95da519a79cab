import type { VmwareFinding, VmwareSource } from '../../../../../mgmt/api-types.ts'
import { Ago } from '../../../components/Ago.tsx'
import { TaskProgress } from '../../../components/TaskProgress.tsx'
import { Card } from '../../../ui/Card.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { CHECK_STATUS } from '../statuses.ts'
import { Fingerprint } from './SourceDialog.tsx'

const rowOf = ({ subject, status, message }: VmwareFinding, index: number) => ({
  key: String(index),
  cells: [
    subject,
    <StateBadge key="status" {...CHECK_STATUS[status]} />,
    <p key="message" className="max-w-xl py-2 whitespace-normal">
      {message}
    </p>,
  ],
})

/** `taskId` is the check that was started on this page. */
export function ConnectionTab({ source, taskId }: { source: VmwareSource; taskId: string | undefined }) {
  const { address, user, fingerprint, hostAddresses } = source.config
  const { lastCheck } = source.state
  const when = lastCheck && (
    <span className="text-ink-3">
      From {lastCheck.hostName}, <Ago at={lastCheck.checkedAt} />
    </span>
  )
  return (
    <div className="flex flex-col gap-4 p-5">
      {taskId && <TaskProgress taskId={taskId} label="Checking the source" />}
      <Card title="Last check" actions={when} padded={false}>
        <SimpleTable
          label="Findings"
          head={['Checked', 'Status', 'Result']}
          rows={lastCheck?.findings.map(rowOf) ?? []}
          empty="Check the source before the first wave: this tries each host, privilege and way of reading disks."
        />
      </Card>
      <Card title="Properties">
        <PropertiesTable
          items={[
            { label: 'Address', value: address },
            { label: 'Product', value: lastCheck?.product?.name },
            { label: 'User', value: user },
            { label: 'Certificate', value: <Fingerprint value={fingerprint} /> },
            ...hostAddresses.map(each => ({ label: each.host, value: each.address })),
          ]}
        />
      </Card>
    </div>
  )
}

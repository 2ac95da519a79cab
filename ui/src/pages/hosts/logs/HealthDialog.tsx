import { useQuery } from '@tanstack/react-query'
import type { HealthReport, Host, WorkerState } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'

const REFRESH_MS = 5_000

/** In the order of the table. */
const STATUS = {
  failing: { tone: 'bad', label: 'Failing' },
  running: { tone: 'info', label: 'Running' },
  waiting: { tone: 'ok', label: 'Waiting' },
  done: { tone: 'ok', label: 'Finished' },
  unused: { tone: 'neutral', label: 'Not in use' },
} as const

/** Rows do not jump whenever a worker runs. */
const rankOf = ({ status }: WorkerState) => Object.keys(STATUS).indexOf(status === 'running' ? 'waiting' : status)

function Activity({ worker: { title, lastError, status } }: { worker: WorkerState }) {
  return (
    <span className="block w-80 py-1.5 whitespace-normal">
      {title}
      {lastError && (
        <span className="block text-xs break-words text-ink-3">
          {status === 'failing' ? 'Failed' : 'Last failed'} <Ago at={lastError.at} />: {lastError.message}
        </span>
      )}
    </span>
  )
}

function Report({ report: { checks, workers } }: { report: HealthReport }) {
  const failed = Object.entries(checks).filter(([, reason]) => reason !== null)
  const rows = workers
    .toSorted((a, b) => rankOf(a) - rankOf(b) || a.title.localeCompare(b.title))
    .map((worker, index) => ({
      key: `${worker.name} ${index}`,
      cells: [
        <Activity key="activity" worker={worker} />,
        <StateBadge key="status" {...STATUS[worker.status]} />,
        worker.lastSuccessAt === null ? 'None yet' : <Ago key="success" at={worker.lastSuccessAt} />,
      ],
    }))
  return (
    <div className="flex flex-col gap-3">
      {failed.length === 0 && <p>All health checks pass.</p>}
      {failed.map(([name, reason]) => (
        <Notice key={name} tone="bad" title={`The health check "${name}" fails`}>
          {reason}
        </Notice>
      ))}
      <SimpleTable
        label="Background work"
        head={['Background work', 'Status', 'Last success']}
        rows={rows}
        empty="No background work."
      />
    </div>
  )
}

/** The health checks and the background work of a host's management service. */
export function HealthDialog({ host, onClose }: { host: Host; onClose: () => void }) {
  const report = useQuery({ ...queries.hostHealth(host.id), refetchInterval: REFRESH_MS })
  return (
    <Modal
      open
      size="lg"
      onClose={onClose}
      title="Service health"
      description="Work that fails is retried automatically. After five minutes it raises an alert."
      footer={<Button onClick={onClose}>Close</Button>}
    >
      <QueryState query={report} what="the health of the service">
        {found => <Report report={found} />}
      </QueryState>
    </Modal>
  )
}

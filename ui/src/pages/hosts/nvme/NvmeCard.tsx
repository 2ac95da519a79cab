import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Host, NvmeSubsystem } from '../../../../../mgmt/api-types.ts'
import { hostNqnOf } from '../../../../../mgmt/src/storage/nvme/nvme.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { readAll } from '../../../api/query.ts'
import { confirmDeletion } from '../../../components/confirm-deletion.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { TARGET_STATES } from '../iscsi/target-states.ts'
import { SubsystemDialog } from './SubsystemDialog.tsx'

const STATES = { ...TARGET_STATES, connecting: { tone: 'neutral', label: 'Connecting' } } as const

const Lines = ({ lines }: { lines: readonly string[] }) => (
  <span className="font-mono text-xs whitespace-pre">{lines.join('\n') || '–'}</span>
)

const Connections = ({ hosts }: NvmeSubsystem['state']) => (
  <ul className="max-w-80 py-1 whitespace-normal">
    {hosts.map(({ hostId, hostName, status, problem }) => (
      <li key={hostId}>
        {hosts.length > 1 && `${hostName}: `}
        <StateBadge {...STATES[status]} />
        {problem && <p className="text-xs text-pretty text-ink-2">{problem}</p>}
      </li>
    ))}
  </ul>
)

/** The NVMe/TCP subsystems that all hosts connect to, with their disks on this one. */
export function NvmeCard({ host }: { host: Host }) {
  const denied = useDenied('settings:write')
  // Connections change without an event.
  const query = useQuery({ ...readAll(['nvme-subsystems', 'list'], '/nvme-subsystems'), refetchInterval: 5_000 })
  const [dialog, setDialog] = useState<{ edited?: NvmeSubsystem }>()
  const remove = useAction<NvmeSubsystem>({
    title: ({ name }) => `Remove ${name}`,
    run: ({ id }) => api('DELETE', '/nvme-subsystems/{id}', { params: { id }, ifMatch: '*' }),
    refresh: [['nvme-subsystems'], ['hosts']],
  })
  const askToRemove = async (subsystem: NvmeSubsystem) => {
    const message = 'All hosts disconnect from the subsystem. The data on its namespaces is kept.'
    if (await confirmDeletion('nvme-subsystems', subsystem, { message, action: 'Remove' })) remove.mutate(subsystem)
  }
  const rowAction = (label: string, { name }: NvmeSubsystem, onClick: () => void) => (
    <Button size="sm" variant="ghost" aria-label={`${label} ${name}`} disabledReason={denied} onClick={onClick}>
      {label}
    </Button>
  )
  const add = (
    <Button size="sm" disabledReason={denied} onClick={() => setDialog({})}>
      Add subsystem…
    </Button>
  )
  return (
    <Card title="NVMe over TCP" padded={false} actions={add}>
      <p className="border-b px-4 py-3 text-pretty text-ink-2">
        NQN of this host, which the storage system must allow:{' '}
        <CopyText text={hostNqnOf(host.id)} label="host NQN" evident />
      </p>
      <QueryState query={query} what="the NVMe subsystems">
        {subsystems => (
          <SimpleTable
            label="NVMe subsystems"
            head={['Subsystem', 'Status', 'Portals', 'Namespaces', '']}
            empty="No subsystems. Add one to use the namespaces of a storage system as disks."
            rows={subsystems.map(each => ({
              key: each.id,
              cells: [
                <div key="name" className="max-w-80 min-w-40 whitespace-normal">
                  {each.name}
                  <p className="font-mono text-xs wrap-anywhere text-ink-2">{each.config.nqn}</p>
                </div>,
                <Connections key="status" {...each.state} />,
                <Lines key="portals" lines={each.config.portals} />,
                <Lines key="disks" lines={each.state.hosts.find(({ hostId }) => hostId === host.id)?.disks ?? []} />,
                <span key="actions" className="flex justify-end gap-1">
                  {rowAction('Edit', each, () => setDialog({ edited: each }))}
                  {rowAction('Remove', each, () => void askToRemove(each))}
                </span>,
              ],
            }))}
          />
        )}
      </QueryState>
      {dialog && <SubsystemDialog hostId={host.id} {...dialog} onClose={() => setDialog(undefined)} />}
    </Card>
  )
}

import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { Host } from '../../../../mgmt/api-types.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import { RowActions } from '../../actions/ActionMenu.tsx'
import { HOST_ACTIONS } from '../../actions/host-actions.ts'
import { useActions } from '../../actions/useActions.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { Link, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { hostWords } from '../../search/words.ts'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes, formatPercent } from '../../util/units.ts'
import { AddHostDialog } from '../cluster/AddHostDialog.tsx'
import { FoundHosts } from '../cluster/FoundHosts.tsx'
import { HostStatus } from './HostStatus.tsx'
import { hostBadge } from './host-state.ts'

const columns: readonly Column<Host>[] = [
  {
    id: 'name',
    header: 'Name',
    value: host => host.name,
    cell: host => (
      <Link href={paths.host(host.id)} className="font-medium hover:underline">
        {host.name}
      </Link>
    ),
  },
  {
    id: 'status',
    header: 'Status',
    width: '11rem',
    value: host => hostBadge(host.state).label,
    cell: host => <HostStatus host={host} />,
  },
  {
    id: 'address',
    header: 'Address',
    width: '11rem',
    from: 'xl',
    value: host => host.state.addresses[0],
    cell: host => <span className="num">{host.state.addresses[0] ?? '–'}</span>,
  },
  {
    id: 'cpu',
    header: 'CPU',
    width: '6rem',
    align: 'right',
    from: 'sm',
    search: false,
    unit: '%',
    value: host => host.state.usage.cpuPercent,
    cell: host => formatPercent(host.state.usage.cpuPercent),
  },
  {
    id: 'memory',
    header: 'Memory',
    width: '11rem',
    align: 'right',
    from: 'md',
    search: false,
    unit: 'bytes',
    value: host => host.state.usage.memoryUsedBytes,
    cell: host => `${formatBytes(host.state.usage.memoryUsedBytes)} of ${formatBytes(host.state.memoryBytes)}`,
  },
  {
    id: 'vms',
    header: 'VMs',
    width: '5.5rem',
    align: 'right',
    from: 'sm',
    search: false,
    value: host => host.state.vms.running,
    cell: ({ state }) => (runsVms(state) ? `${state.vms.running} / ${state.vms.total}` : 'Witness'),
  },
  {
    id: 'booted',
    header: 'Booted',
    width: '8rem',
    align: 'right',
    from: 'xl',
    search: false,
    value: host => host.state.bootedAt,
    cell: host => (host.state.bootedAt ? <Ago at={host.state.bootedAt} /> : '–'),
  },
  {
    id: 'actions',
    header: '',
    width: '3.25rem',
    align: 'right',
    cell: host => <RowActions catalog={HOST_ACTIONS} item={host} />,
  },
]

export function HostsPage() {
  usePage('Hosts')
  const hosts = useQuery(queries.hosts())
  const go = useNavigateTo()
  const { openMenu } = useActions()
  const denied = useDenied('settings:write')
  const [adding, setAdding] = useState(false)
  if (hosts.isError && !hosts.data) return <QueryError query={hosts} what="the hosts" page />
  return (
    <>
      <PageHeader
        title="Hosts"
        actions={
          <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setAdding(true)}>
            Add host
          </Button>
        }
      />
      <FoundHosts />
      <DataTable
        label="Hosts"
        words={hostWords}
        columns={columns}
        rows={hosts.data}
        getRowId={host => host.id}
        rowLabel={host => host.name}
        onOpen={host => go(paths.host(host.id))}
        onMenu={({ row }, at) => openMenu(HOST_ACTIONS, [row], at)}
        initialSort={{ id: 'name', desc: false }}
      />
      {adding && <AddHostDialog onClose={() => setAdding(false)} />}
    </>
  )
}

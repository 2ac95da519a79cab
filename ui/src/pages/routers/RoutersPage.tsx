import { useQuery } from '@tanstack/react-query'
import { Plus, Router as RouterIcon } from 'lucide-react'
import { useState } from 'react'
import type { Router } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { routerQueries } from '../../api/router-queries.ts'
import { Link, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import type { List } from './entries.ts'
import { RouterDialog } from './RouterDialog.tsx'
import { externalAddress, ROUTER_STATUS } from './router-view.ts'

const count = (id: List | 'networkIds', header: string): Column<Router> => ({
  id,
  header,
  width: '8.5rem',
  align: 'right',
  search: false,
  from: 'lg',
  value: router => router.config[id].length,
})

const COLUMNS: readonly Column<Router>[] = [
  {
    id: 'name',
    header: 'Name',
    value: router => router.name,
    cell: ({ id, name }) => (
      <Link href={paths.router(id)} className="truncate font-medium hover:underline">
        {name}
      </Link>
    ),
  },
  {
    id: 'status',
    header: 'Status',
    width: '7rem',
    value: ({ state }) => ROUTER_STATUS[state.status].label,
    cell: ({ state }) => <StateBadge {...ROUTER_STATUS[state.status]} />,
  },
  { id: 'address', header: 'External address', from: 'md', value: router => externalAddress(router) ?? 'No uplink' },
  count('networkIds', 'Networks'),
  count('floatingIps', 'Floating IPs'),
  count('loadBalancers', 'Load balancers'),
]

export function RoutersPage() {
  usePage('Routers')
  const query = useQuery(routerQueries.all())
  const [creating, setCreating] = useState(false)
  const denied = useDenied('networks:write')
  const go = useNavigateTo()
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the routers" page />
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Create router
    </Button>
  )
  return (
    <>
      <PageHeader title="Routers" actions={create} />
      <DataTable<Router>
        label="Routers"
        columns={COLUMNS}
        rows={query.data}
        getRowId={router => router.id}
        rowLabel={router => router.name}
        onOpen={router => go(paths.router(router.id))}
        initialSort={{ id: 'name', desc: false }}
        empty={
          <EmptyState icon={<RouterIcon />} title="No routers yet" actions={create}>
            A router connects overlay networks with each other and with your physical network. It provides floating IP
            addresses, port forwards and load balancers.
          </EmptyState>
        }
      />
      {creating && <RouterDialog onClose={() => setCreating(false)} />}
    </>
  )
}

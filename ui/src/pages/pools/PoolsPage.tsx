import { useQuery } from '@tanstack/react-query'
import { Database, Plus } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { RowActions } from '../../actions/ActionMenu.tsx'
import { POOL, POOL_ACTIONS } from '../../actions/pool-actions.ts'
import { useActions } from '../../actions/useActions.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { CreatePool } from './CreatePool.tsx'
import { PoolProblems } from './PoolProblems.tsx'
import { poolColumns } from './pool-columns.tsx'

const actionsOf = (pool: Pool) => <RowActions catalog={POOL_ACTIONS} item={pool} main={POOL.edit} />

/** Where volumes and images are stored. */
export function PoolsPage() {
  usePage('Storage pools')
  const query = useQuery(queries.pools())
  const hosts = useQuery(queries.hosts()).data
  const [isCreating, setCreating] = useState(false)
  const denied = useDenied('storage:write')
  const go = useNavigateTo()
  const { openMenu } = useActions()
  const columns = useMemo(() => poolColumns(hosts ?? [], actionsOf), [hosts])
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the storage pools" page />
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Create pool
    </Button>
  )
  return (
    <>
      <PageHeader title="Storage pools" actions={create} />
      <div className="flex flex-col gap-3 px-5 pb-4 empty:hidden">
        {query.data?.map(pool => (
          <PoolProblems key={pool.id} pool={pool} />
        ))}
      </div>
      <DataTable<Pool>
        label="Storage pools"
        columns={columns}
        rows={query.data}
        getRowId={pool => pool.id}
        rowLabel={pool => pool.name}
        onOpen={pool => go(paths.pool(pool.id))}
        onMenu={({ row }, at) => openMenu(POOL_ACTIONS, [row], at)}
        initialSort={{ id: 'name', desc: false }}
        empty={
          <EmptyState icon={<Database />} title="No storage pools" actions={create}>
            Volumes and images are stored in pools.
          </EmptyState>
        }
      />
      {isCreating && <CreatePool onClose={() => setCreating(false)} />}
    </>
  )
}

import { useQuery } from '@tanstack/react-query'
import { ChartPie, Pencil, Plus, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { ResourcePool } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { confirmDeletion } from '../../components/confirm-deletion.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { formatMiB } from '../../util/units.ts'
import { ResourcePoolDialog } from './ResourcePoolDialog.tsx'
import { inTreeOrder, pathLabel, resourcePoolsQuery } from './resource-pools.ts'

const HEAD = [
  'Name',
  'VMs',
  'CPU shares',
  'CPU reservation',
  'CPU limit',
  'Memory',
  'Memory reservation',
  'Memory limit',
  '',
]
/** The totals change with VMs, without an event of the resource pool. */
const POLL_MS = 15_000

type Props = { pool: ResourcePool; pools: readonly ResourcePool[] }

function Actions({ pool: { id, name }, pools }: Props) {
  const denied = useDenied('settings:write')
  const [edited, setEdited] = useState<Tagged<ResourcePool>>()
  const edit = useAction({
    title: `Edit ${name}`,
    run: () => getTagged('/resource-pools/{id}', { params: { id } }),
    onSuccess: pool => setEdited(pool),
  })
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/resource-pools/{id}', { params: { id }, ifMatch: '*' }),
    done: `${name} deleted`,
    refresh: [['resource-pools']],
  })
  const ask = async () => {
    const message = 'The VMs of its projects keep running, without its limits and reservations.'
    if (await confirmDeletion('resource-pools', { id, name }, { message })) remove.mutate()
  }
  return (
    <div className="flex justify-end gap-1">
      <IconButton label={`Edit ${name}`} icon={<Pencil />} disabledReason={denied} onClick={() => edit.mutate()} />
      <IconButton label={`Delete ${name}`} icon={<Trash2 />} disabledReason={denied} onClick={() => void ask()} />
      {edited && <ResourcePoolDialog pools={pools} existing={edited} onClose={() => setEdited(undefined)} />}
    </div>
  )
}

function rowOf({ pool, pools }: Props) {
  const { id, config, state } = pool
  const cells = [
    pathLabel(pools, id),
    state.vms,
    config.cpuShares,
    config.cpuReservation || '–',
    config.cpuLimit ?? '–',
    formatMiB(state.memoryMiB),
    formatMiB(config.memoryReservationMiB || null),
    formatMiB(config.memoryLimitMiB),
    <Actions key={id} pool={pool} pools={pools} />,
  ]
  return { key: id, cells }
}

export function ResourcePoolsPage() {
  usePage('Resource pools')
  const query = useQuery({ ...resourcePoolsQuery(), refetchInterval: POLL_MS })
  const [creating, setCreating] = useState(false)
  const denied = useDenied('settings:write')
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Create resource pool
    </Button>
  )
  return (
    <>
      <PageHeader title="Resource pools" actions={create} />
      <QueryState query={query} what="the resource pools">
        {pools =>
          pools.length === 0 ? (
            <EmptyState icon={<ChartPie />} title="No resource pools yet">
              A resource pool guarantees or limits the CPU time and memory of a group of VMs, on all hosts together.
            </EmptyState>
          ) : (
            <Card padded={false} className="mx-5 mb-5">
              <SimpleTable
                label="Resource pools"
                head={HEAD}
                rows={inTreeOrder(pools).map(pool => rowOf({ pool, pools }))}
                empty=""
              />
            </Card>
          )
        }
      </QueryState>
      {creating && <ResourcePoolDialog pools={query.data ?? []} onClose={() => setCreating(false)} />}
    </>
  )
}

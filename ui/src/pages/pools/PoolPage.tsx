import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { Database, HardDrive } from 'lucide-react'
import { useMemo } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { ActionButton, ActionMenu } from '../../actions/ActionMenu.tsx'
import { POOL, POOL_ACTIONS } from '../../actions/pool-actions.ts'
import { usePageActions } from '../../actions/usePageActions.ts'
import { queries } from '../../api/queries.ts'
import { ButtonLink } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Badge } from '../../ui/Badge.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { TablePanel, Tabs } from '../../ui/Tabs.tsx'
import { paths } from '../../util/paths.ts'
import { VmsTab } from '../vms/VmTable.tsx'
import { VolumeTable } from '../volumes/VolumeTable.tsx'
import { PoolSummary } from './PoolSummary.tsx'
import { poolView, TYPE_LABELS } from './pool-view.ts'

/** A pool with its hosts, VMs and volumes. */
export function PoolPage() {
  const { id } = useParams({ strict: false })
  // The list is short, and already has the status on each host.
  const query = useQuery(queries.pools())
  const pool = query.data?.find(each => each.id === id)
  usePage(pool?.name ?? 'Pool', [{ label: 'Storage pools', href: paths.pools() }])
  const back = <ButtonLink href={paths.pools()}>All storage pools</ButtonLink>
  return (
    <QueryState query={query} what="the pool" page>
      {() =>
        pool ? (
          <PoolView pool={pool} />
        ) : (
          <EmptyState icon={<Database />} heading="h1" title="Could not find the pool" actions={back}>
            It may have been removed.
          </EmptyState>
        )
      }
    </QueryState>
  )
}

function PoolView({ pool }: { pool: Pool }) {
  usePageActions(POOL_ACTIONS, pool)
  const [tab, setTab] = useSearchParam('tab', 'summary')
  const allVolumes = useQuery(queries.volumes()).data
  const allVms = useQuery(queries.vms()).data
  const volumes = useMemo(() => allVolumes?.filter(({ config }) => config.poolId === pool.id), [allVolumes, pool.id])
  const vms = useMemo(() => {
    const users = new Set(volumes?.map(({ state }) => state.attachedTo?.id))
    return volumes && allVms?.filter(({ id }) => users.has(id))
  }, [allVms, volumes])
  const tabs = [
    { id: 'summary', label: 'Summary', content: <PoolSummary pool={pool} /> },
    {
      id: 'vms',
      label: 'Virtual machines',
      count: vms?.length,
      content: <VmsTab vms={vms} empty={`No virtual machine has a disk in ${pool.name}`} />,
    },
    {
      id: 'volumes',
      label: 'Volumes',
      count: volumes?.length,
      content: (
        <TablePanel>
          <VolumeTable
            volumes={volumes}
            empty={<EmptyState icon={<HardDrive />} title={`${pool.name} has no volumes`} />}
          />
        </TablePanel>
      ),
    },
  ]
  return (
    <>
      <PageHeader
        title={pool.name}
        meta={
          <>
            <StateBadge {...poolView(pool)} />
            <Badge>{TYPE_LABELS[pool.config.type]}</Badge>
          </>
        }
        actions={
          <>
            <ActionButton catalog={POOL_ACTIONS} action={POOL.edit} item={pool} />
            <ActionMenu catalog={POOL_ACTIONS} item={pool} />
          </>
        }
      />
      <Tabs
        label={`About ${pool.name}`}
        tabs={tabs}
        value={tabs.some(({ id }) => id === tab) ? tab : 'summary'}
        onChange={setTab}
      />
    </>
  )
}

import type { ReactNode } from 'react'
import type { Host, Pool } from '../../../../mgmt/api-types.ts'
import { Link } from '../../components/Link.tsx'
import type { Column } from '../../table/columns.ts'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { UsageBar } from '../vms/UsageBar.tsx'
import { EncryptedMark } from './EncryptedMark.tsx'
import { poolView, TYPE_LABELS } from './pool-view.ts'

const share = ({ state }: Pool) => state.usedBytes / Math.max(1, state.capacityBytes)

/** The sizes of all volumes together, which can exceed the pool. */
function Provisioned({ pool: { state } }: { pool: Pool }) {
  const { provisionedBytes = 0, capacityBytes } = state
  const isMore = capacityBytes > 0 && provisionedBytes > capacityBytes
  const title = isMore
    ? 'Overcommitted: VMs pause if the pool fills up. Watch the free space, or add capacity.'
    : 'Total size of all volumes. They use space as data is written.'
  return (
    <span title={title} className={isMore ? 'text-warn' : undefined}>
      {formatBytes(provisionedBytes)}
      {isMore && <span className="sr-only"> {title}</span>}
    </span>
  )
}

/** The columns of the list of pools; hosts are only named where there are several. */
export function poolColumns(hosts: readonly Host[], actions: (pool: Pool) => ReactNode): Column<Pool>[] {
  const names = new Map(hosts.map(host => [host.id, host.name]))
  const hostOf = ({ config }: Pool) => (config.shared ? 'All' : (names.get(config.hostId) ?? '–'))
  const host: Column<Pool> = {
    id: 'host',
    header: 'Host',
    width: '9rem',
    from: 'md',
    value: hostOf,
    cell: pool =>
      pool.config.shared ? (
        'All'
      ) : (
        <Link href={paths.host(pool.config.hostId)} className="hover:underline">
          {hostOf(pool)}
        </Link>
      ),
  }
  return [
    {
      id: 'name',
      header: 'Name',
      value: pool => pool.name,
      cell: pool => (
        <span className="flex min-w-0 items-center gap-1.5">
          <Link
            href={paths.pool(pool.id)}
            className="truncate font-medium hover:underline"
            title={pool.config.description || pool.name}
          >
            {pool.name}
          </Link>
          {pool.state.encrypted && <EncryptedMark />}
        </span>
      ),
    },
    {
      id: 'state',
      header: 'Status',
      width: '7.5rem',
      value: pool => poolView(pool).label,
      cell: pool => (
        <span title={pool.state.problem ?? undefined}>
          <StateBadge {...poolView(pool)} />
        </span>
      ),
    },
    {
      id: 'type',
      header: 'Type',
      width: '8rem',
      from: 'md',
      value: pool => TYPE_LABELS[pool.config.type],
      cell: pool => TYPE_LABELS[pool.config.type],
    },
    ...(hosts.length > 1 ? [host] : []),
    {
      id: 'used',
      header: 'Used',
      width: '9.5rem',
      from: 'sm',
      search: false,
      unit: 'fraction',
      value: share,
      cell: pool =>
        pool.state.status === 'online' ? (
          <UsageBar value={share(pool)} text={formatBytes(pool.state.usedBytes)} />
        ) : (
          '–'
        ),
    },
    {
      id: 'capacity',
      header: 'Capacity',
      width: '6.5rem',
      from: 'lg',
      align: 'right',
      search: false,
      unit: 'bytes',
      value: pool => pool.state.capacityBytes,
      cell: pool => (pool.state.capacityBytes > 0 ? formatBytes(pool.state.capacityBytes) : '–'),
    },
    {
      id: 'provisioned',
      header: 'Provisioned',
      width: '7rem',
      from: 'xl',
      align: 'right',
      search: false,
      unit: 'bytes',
      value: pool => pool.state.provisionedBytes,
      cell: pool => <Provisioned pool={pool} />,
    },
    { id: 'actions', header: '', width: '5.25rem', align: 'right', cell: actions },
  ]
}

import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useEffect } from 'react'
import type { MapHost } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { Link, TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import type { Tone } from '../../ui/Badge.tsx'
import { Card } from '../../ui/Card.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { pathOf, paths } from '../../util/paths.ts'
import { formatBytes, plural } from '../../util/units.ts'
import { TYPE_LABELS as NETWORK_TYPES, STATUS_VIEWS, segmentOf } from '../networks/network-view.ts'
import { TYPE_LABELS as POOL_TYPES, poolView } from '../pools/pool-view.ts'
import { highlightStore } from './map/stores.ts'
import { usersOf } from './summary.ts'

const SHOWN = 5

type Row = { id: string; name: string; type: string; status: { tone: Tone; label: string }; detail: ReactNode }
type Users = ReadonlyMap<string, number>

/** Those with a problem first, then the most used. Pointing at one highlights its VMs on the map. */
function Rows({ kind, rows, users }: { kind: string; rows: readonly Row[]; users: Users }) {
  const vms = ({ id }: Row) => users.get(id) ?? 0
  const isWell = ({ status }: Row) => Number(status.tone === 'ok')
  const sorted = rows.toSorted((a, b) => isWell(a) - isWell(b) || vms(b) - vms(a) || a.name.localeCompare(b.name))
  const clear = () => highlightStore.set(null)
  return (
    <ul>
      {sorted.slice(0, SHOWN).map(row => (
        <li key={row.id} className="border-b last:border-b-0">
          <Link
            href={pathOf({ kind, id: row.id }) ?? paths.dashboard()}
            className="flex min-h-9 items-center gap-3 px-4 -outline-offset-2 hover:bg-hover"
            onPointerEnter={() => highlightStore.set(row.id)}
            onFocus={() => highlightStore.set(row.id)}
            onPointerLeave={clear}
            onBlur={clear}
          >
            <span className="min-w-0 flex-1 truncate">
              <span className="font-medium">{row.name}</span>{' '}
              <span className="ml-1 text-xs text-ink-3">{row.type}</span>
            </span>
            <span className="num flex items-center gap-2 text-xs text-ink-2">
              {isWell(row) ? row.detail : <StateBadge {...row.status} />}
            </span>
            <span className="num min-w-12 text-right text-xs text-ink-3">{plural(vms(row), 'VM')}</span>
          </Link>
        </li>
      ))}
    </ul>
  )
}

const viewAll = (href: string, count = 0) => (
  <TextLink href={href} className="text-xs">
    {count > SHOWN ? `View all ${count}` : 'View all'}
  </TextLink>
)

function FreeSpace({ usedBytes, availableBytes }: { usedBytes: number; availableBytes: number }) {
  return (
    <>
      {formatBytes(availableBytes)} free
      <span aria-hidden className="h-1.5 w-16 overflow-hidden rounded-full bg-active max-sm:hidden">
        <span
          className="block h-full bg-accent"
          style={{ width: `${(100 * usedBytes) / (usedBytes + availableBytes || 1)}%` }}
        />
      </span>
    </>
  )
}

/** The pools and networks that the VMs of the map depend on. */
export function ResourceCards({ hosts }: { hosts: readonly MapHost[] }) {
  const pools = useQuery(queries.pools())
  const networks = useQuery(queries.networks())
  const users = usersOf(hosts.flatMap(({ vms }) => vms))
  const loading = <Skeleton className="m-4 h-16" />
  // A link that was followed gets no event when the pointer leaves it.
  useEffect(() => () => highlightStore.set(null), [])
  return (
    <div className="grid gap-3 lg:grid-cols-2">
      <Card title="Storage" padded={false} actions={viewAll(paths.pools(), pools.data?.length)}>
        <QueryState query={pools} what="the pools" loading={loading}>
          {items => (
            <Rows
              kind="pools"
              users={users}
              rows={items.map(pool => ({
                ...pool,
                type: POOL_TYPES[pool.config.type],
                status: poolView(pool),
                detail: <FreeSpace {...pool.state} />,
              }))}
            />
          )}
        </QueryState>
      </Card>
      <Card title="Networking" padded={false} actions={viewAll(paths.networks(), networks.data?.length)}>
        <QueryState query={networks} what="the networks" loading={loading}>
          {items => (
            <Rows
              kind="networks"
              users={users}
              rows={items.map(network => ({
                ...network,
                type: NETWORK_TYPES[network.config.type],
                status: STATUS_VIEWS[network.state.status],
                detail: segmentOf(network),
              }))}
            />
          )}
        </QueryState>
      </Card>
    </div>
  )
}

import { TriangleAlert } from 'lucide-react'
import { Fragment, type ReactNode } from 'react'
import type { Pool, Volume } from '../../../../mgmt/api-types.ts'
import { Ago } from '../../components/Ago.tsx'
import { Link } from '../../components/Link.tsx'
import type { Column } from '../../table/columns.ts'
import type { Tone } from '../../ui/Badge.tsx'
import { Elided } from '../../ui/Elided.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { EncryptedMark } from '../pools/EncryptedMark.tsx'
import { UsedBy } from '../UsedBy.tsx'
import { UsageBar } from '../vms/UsageBar.tsx'

/** The badge for a volume's state. */
export function volumeView({ state }: Volume): { tone: Tone; label: string; busy: boolean } {
  if (state.phase !== 'ready') {
    return { tone: 'info', label: state.phase === 'creating' ? 'Creating' : 'Deleting', busy: true }
  }
  if (state.problem !== null) return { tone: 'warn', label: 'Problem', busy: state.taskId !== null }
  return state.attachedTo || state.linkedClones
    ? { tone: 'ok', label: 'In use', busy: state.taskId !== null }
    : { tone: 'neutral', label: 'Free', busy: state.taskId !== null }
}

function Name({ volume, isEncrypted }: { volume: Volume; isEncrypted: boolean }) {
  const { problem } = volume.state
  return (
    <span className="flex min-w-0 items-center gap-1.5">
      <span className="min-w-0 font-medium" title={volume.config.description || volume.name}>
        <Elided name={volume.name} />
      </span>
      {isEncrypted && <EncryptedMark />}
      {problem && (
        <span title={problem} className="shrink-0 text-warn">
          <TriangleAlert aria-hidden className="size-3.5" />
          <span className="sr-only">{problem}</span>
        </span>
      )}
    </span>
  )
}

/** The pools of a resource, for a list; omitted while there is only one. */
export function poolColumn<T>(pools: readonly Pool[], poolIdsOf: (row: T) => readonly string[]): Column<T>[] {
  if (pools.length < 2) return []
  const names = new Map(pools.map(pool => [pool.id, pool.name]))
  const nameOf = (row: T) =>
    poolIdsOf(row)
      .map(id => names.get(id) ?? '–')
      .join(', ')
  const cell = (row: T) =>
    poolIdsOf(row).map((id, index) => (
      <Fragment key={id}>
        {index > 0 && ', '}
        <Link href={paths.pool(id)} className="hover:underline">
          {names.get(id) ?? '–'}
        </Link>
      </Fragment>
    ))
  return [{ id: 'pool', header: 'Pool', width: '9.5rem', from: 'lg', value: nameOf, cell }]
}

/** The columns of the list of volumes. */
export function volumeColumns(pools: readonly Pool[], actions: (volume: Volume) => ReactNode): Column<Volume>[] {
  const encrypted = new Set(pools.filter(({ state }) => state.encrypted).map(({ id }) => id))
  return [
    {
      id: 'name',
      header: 'Name',
      value: volume => volume.name,
      cell: volume => <Name volume={volume} isEncrypted={encrypted.has(volume.config.poolId)} />,
    },
    {
      id: 'state',
      header: 'Status',
      width: '6.5rem',
      from: 'sm',
      value: volume => volumeView(volume).label,
      cell: volume => <StateBadge {...volumeView(volume)} />,
    },
    {
      id: 'size',
      header: 'Size',
      width: '6rem',
      align: 'right',
      search: false,
      unit: 'bytes',
      value: volume => volume.config.sizeBytes,
      cell: volume => formatBytes(volume.config.sizeBytes),
    },
    // In a narrower table, it would leave no room for the name.
    ...poolColumn<Volume>(pools, volume => [volume.config.poolId]).map(pool => ({ ...pool, from: 'xl' as const })),
    {
      id: 'allocated',
      header: 'Used in pool',
      width: '9.5rem',
      from: pools.length > 1 ? '2xl' : 'xl',
      search: false,
      unit: 'bytes',
      value: volume => volume.state.allocatedBytes,
      cell: volume => (
        <UsageBar
          value={volume.state.allocatedBytes / volume.config.sizeBytes}
          text={formatBytes(volume.state.allocatedBytes)}
        />
      ),
    },
    {
      id: 'attached',
      header: 'Attached to',
      width: '10rem',
      from: 'md',
      value: volume => volume.state.attachedTo?.name,
      cell: ({ state: { attachedTo, linkedClones = [] } }) => (
        <>
          {linkedClones.length > 0 && <span className="text-ink-2">Base of </span>}
          <UsedBy refs={attachedTo ? [attachedTo] : linkedClones} />
        </>
      ),
    },
    {
      id: 'created',
      header: 'Created',
      width: '7.5rem',
      // With the pool column shown, it would leave no room for the name.
      from: pools.length > 1 ? '3xl' : '2xl',
      search: false,
      value: volume => Date.parse(volume.createdAt),
      exported: volume => volume.createdAt,
      cell: volume => <Ago at={volume.createdAt} />,
    },
    { id: 'actions', header: '', width: '5.25rem', align: 'right', cell: actions },
  ]
}

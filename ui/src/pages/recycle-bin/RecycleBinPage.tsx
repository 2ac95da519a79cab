import { useQuery } from '@tanstack/react-query'
import { Trash2, Undo2 } from 'lucide-react'
import { useState } from 'react'
import type { DeletedItem } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { RowButton } from '../../ui/RowButton.tsx'
import { formatBytes } from '../../util/units.ts'
import { RestoreDeleted } from './RestoreDeleted.tsx'

const typeOf = ({ config: { type, vm } }: DeletedItem) =>
  ({ vm: 'Virtual machine', disk: `Disk of ${vm?.name}`, volume: 'Volume', restore: 'State before a restore' })[type]

function Actions({ item }: { item: DeletedItem }) {
  const { id, name, state } = item
  const [isRestoring, setRestoring] = useState(false)
  const busy = state.phase === 'deleting' ? 'It is being deleted' : null
  const [mayNotRestore, mayNotPurge] = [useDenied('vms:write'), useDenied('vms:purge')]
  const purge = useAction({
    title: `Delete ${name} for good`,
    run: () => api('DELETE', '/deleted-items/{id}', { params: { id } }),
    refresh: [['deleted-items'], ['pools'], ['tasks']],
  })
  const ask = async () => {
    const message = 'All its data will be lost. This cannot be undone. Backups and replicas of it remain.'
    if (await confirm({ title: `Delete ${name} for good?`, message, action: 'Delete', typeName: name })) purge.mutate()
  }
  return (
    <>
      <RowButton
        label={`Restore ${name}`}
        icon={<Undo2 />}
        disabledReason={mayNotRestore ?? busy}
        onClick={() => setRestoring(true)}
      />
      <RowButton
        label={`Delete ${name} for good`}
        icon={<Trash2 />}
        disabledReason={mayNotPurge ?? busy}
        onClick={ask}
      />
      {isRestoring && <RestoreDeleted item={item} onClose={() => setRestoring(false)} />}
    </>
  )
}

const timeColumn = (id: string, header: string, timeOf: (item: DeletedItem) => string): Column<DeletedItem> => ({
  id,
  header,
  width: '8rem',
  from: 'sm',
  align: 'right',
  search: false,
  value: item => Date.parse(timeOf(item)),
  exported: timeOf,
  cell: item => <Ago at={timeOf(item)} />,
})

const COLUMNS: readonly Column<DeletedItem>[] = [
  {
    id: 'name',
    header: 'Name',
    value: ({ name }) => name,
    cell: ({ name }) => (
      <span className="truncate font-medium" title={name}>
        {name}
      </span>
    ),
  },
  { id: 'type', header: 'Type', value: typeOf },
  { id: 'by', header: 'Deleted by', width: '9rem', from: 'md', value: ({ config }) => config.deletedBy },
  {
    id: 'size',
    header: 'Used',
    width: '6rem',
    align: 'right',
    from: 'md',
    search: false,
    value: ({ state }) => state.usedBytes,
    cell: ({ state }) => formatBytes(state.usedBytes),
  },
  timeColumn('deleted', 'Deleted', ({ createdAt }) => createdAt),
  timeColumn('expires', 'Expires', ({ config }) => config.expiresAt),
  { id: 'actions', header: '', width: '5.5rem', align: 'right', cell: item => <Actions item={item} /> },
]

/** Deleted VMs, disks and volumes, and what restores in place have replaced. */
export function RecycleBinPage() {
  usePage('Recycle bin')
  const query = useQuery(queries.deletedItems())
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the recycle bin" page />
  return (
    <>
      <PageHeader title="Recycle bin" />
      <DataTable<DeletedItem>
        label="Recycle bin"
        columns={COLUMNS}
        rows={query.data}
        getRowId={({ id }) => id}
        rowLabel={({ name }) => name}
        initialSort={{ id: 'deleted', desc: true }}
        empty={
          <EmptyState icon={<Trash2 />} title="The recycle bin is empty">
            Deleted VMs, disks and volumes stay here until they expire, or their pool needs the space.
          </EmptyState>
        }
      />
    </>
  )
}

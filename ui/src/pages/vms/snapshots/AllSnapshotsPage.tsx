import { useQuery } from '@tanstack/react-query'
import { Camera, Trash2 } from 'lucide-react'
import type { SnapshotOfVm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { searchQueries } from '../../../api/search-queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { Link } from '../../../components/Link.tsx'
import { usePage } from '../../../components/page.ts'
import { QueryError } from '../../../components/QueryState.tsx'
import type { Column } from '../../../table/columns.ts'
import { DataTable } from '../../../table/DataTable.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { PageHeader } from '../../../ui/PageHeader.tsx'
import { RowButton } from '../../../ui/RowButton.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { useDeleteSnapshot } from './useDeleteSnapshot.ts'

function Delete({ snapshot }: { snapshot: SnapshotOfVm }) {
  const denied = useDenied('vms:write')
  const ask = useDeleteSnapshot(snapshot)
  return (
    <RowButton
      label={`Delete ${snapshot.name} of ${snapshot.vmName}`}
      icon={<Trash2 />}
      disabledReason={denied}
      onClick={ask}
    />
  )
}

const COLUMNS: readonly Column<SnapshotOfVm>[] = [
  {
    id: 'name',
    header: 'Name',
    value: snapshot => snapshot.name,
    cell: ({ name, vmId }) => (
      <Link href={paths.vm(vmId, 'snapshots')} className="truncate font-medium hover:underline" title={name}>
        {name}
      </Link>
    ),
  },
  {
    id: 'vm',
    header: 'Virtual machine',
    value: snapshot => snapshot.vmName,
    cell: ({ vmId, vmName }) => (
      <Link href={paths.vm(vmId)} className="hover:underline">
        {vmName}
      </Link>
    ),
  },
  {
    id: 'size',
    header: 'Size',
    width: '6rem',
    align: 'right',
    from: 'md',
    search: false,
    value: snapshot => snapshot.sizeBytes ?? 0,
    cell: snapshot => formatBytes(snapshot.sizeBytes),
  },
  {
    id: 'expires',
    header: 'Expires',
    width: '8rem',
    from: 'md',
    align: 'right',
    search: false,
    value: ({ expiresAt }) => (expiresAt ? Date.parse(expiresAt) : Infinity),
    exported: ({ expiresAt = '' }) => expiresAt,
    cell: ({ expiresAt }) => (expiresAt ? <Ago at={expiresAt} /> : 'Never'),
  },
  {
    id: 'taken',
    header: 'Taken',
    width: '9rem',
    from: 'sm',
    align: 'right',
    search: false,
    value: snapshot => Date.parse(snapshot.createdAt),
    exported: snapshot => snapshot.createdAt,
    cell: snapshot => <Ago at={snapshot.createdAt} />,
  },
  { id: 'actions', header: '', width: '3.25rem', align: 'right', cell: snapshot => <Delete snapshot={snapshot} /> },
]

/** The snapshots of all VMs. Old ones come first, because they take the most space. */
export function AllSnapshotsPage() {
  usePage('Snapshots')
  const query = useQuery(searchQueries.allSnapshots())
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the snapshots" page />
  return (
    <>
      <PageHeader title="Snapshots" />
      <DataTable<SnapshotOfVm>
        label="Snapshots"
        columns={COLUMNS}
        rows={query.data}
        getRowId={snapshot => snapshot.id}
        rowLabel={snapshot => snapshot.name}
        initialSort={{ id: 'taken', desc: false }}
        empty={
          <EmptyState icon={<Camera />} title="No snapshots">
            Take a snapshot on a virtual machine’s page, or select several VMs in the list.
          </EmptyState>
        }
      />
    </>
  )
}

import { useQuery } from '@tanstack/react-query'
import { Camera } from 'lucide-react'
import { searchQueries } from '../../../api/search-queries.ts'
import type { SnapshotOfVm } from '../../../api/types.ts'
import { Ago } from '../../../components/Ago.tsx'
import { Link } from '../../../components/Link.tsx'
import { usePage } from '../../../components/page.ts'
import { QueryError } from '../../../components/QueryState.tsx'
import type { Column } from '../../../table/columns.ts'
import { DataTable } from '../../../table/DataTable.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { PageHeader } from '../../../ui/PageHeader.tsx'
import { paths } from '../../../util/paths.ts'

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
  { id: 'vm', header: 'Virtual machine', width: '14rem', value: snapshot => snapshot.vmName },
  {
    id: 'taken',
    header: 'Taken',
    width: '9rem',
    align: 'right',
    search: false,
    value: snapshot => Date.parse(snapshot.createdAt),
    cell: snapshot => <Ago at={snapshot.createdAt} />,
  },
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

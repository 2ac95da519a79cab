import { useQuery } from '@tanstack/react-query'
import { Boxes, Folder as FolderIcon, Plus } from 'lucide-react'
import { useMemo } from 'react'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { ButtonLink } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { VmUploads } from '../images/uploads/UploadList.tsx'
import { NO_FOLDER } from './folders/folder-tree.ts'
import { useFolders } from './folders/useFolders.ts'
import { ImportVmButton } from './import/ImportVmButton.tsx'
import { ScreensView } from './screens/ScreensView.tsx'
import { ClearFilters, useVmFilter, VmFilters } from './VmFilters.tsx'
import { VmTable } from './VmTable.tsx'
import { filterVms } from './vm-filter.ts'

/** CPU and memory change without events; a long list is refreshed less often. */
const refreshMs = (count: number) => (count <= 500 ? 5000 : 30_000)

function CreateLink({ folder = '' }: { folder?: string }) {
  const denied = useDenied('vms:write')
  if (denied) return null
  return (
    <ButtonLink href={paths.vmCreate(folder === NO_FOLDER ? '' : folder)} variant="primary" icon={<Plus />}>
      Create VM
    </ButtonLink>
  )
}

/** All VMs; while a long list is still being read, its first screenful. */
function useVms() {
  const query = useQuery({ ...queries.vms(), refetchInterval: state => refreshMs(state.state.data?.length ?? 0) })
  const first = useQuery(queries.firstVms()).data
  return { query, vms: query.data ?? first?.items }
}

/** The list of VMs. */
export function VmsPage() {
  usePage('Virtual machines')
  const { query, vms } = useVms()
  const narrowing = useVmFilter()
  const { power, host, pool, network = '', protection = '', tags, folder } = narrowing.filter
  const volumes = useQuery({ ...queries.volumes(), enabled: pool !== '' }).data
  const folders = useFolders()
  const [layout, setLayout] = useSearchParam('layout', 'list')
  const complete = query.data !== undefined
  const rows = useMemo(() => {
    if (pool !== '' && volumes === undefined) return undefined
    const passing = vms && filterVms(vms, { power, host, pool, network, protection, tags, folder }, folders, volumes)
    // No match among the first rows does not mean that there is none.
    return passing?.length === 0 && !complete ? undefined : passing
  }, [vms, complete, power, host, pool, network, protection, volumes, tags, folder, folders])
  if (query.isError && vms === undefined) return <QueryError query={query} what="the virtual machines" page />

  const showsScreens = layout === 'screens' && rows !== undefined && rows.length > 0
  const filters = (
    <VmFilters
      vms={vms ?? []}
      with={narrowing}
      canClear={narrowing.isNarrowed && rows?.length !== 0}
      screens={{ isShown: showsScreens, toggle: () => setLayout(showsScreens ? 'list' : 'screens') }}
    />
  )
  return (
    <>
      <PageHeader
        title="Virtual machines"
        actions={
          <>
            <ImportVmButton />
            <CreateLink folder={folder} />
          </>
        }
      />
      <div className="px-5 pb-3 empty:hidden">
        <VmUploads />
      </div>
      {showsScreens ? (
        <ScreensView vms={rows} toolbar={filters} />
      ) : (
        <VmTable
          isPartial={!complete}
          vms={rows}
          toolbar={vms && vms.length > 0 ? filters : undefined}
          empty={
            narrowing.isNarrowed ? <NoneMatch folder={folder} /> : folder ? <EmptyFolder id={folder} /> : <NoVms />
          }
        />
      )}
    </>
  )
}

function NoneMatch({ folder }: { folder: string }) {
  return (
    <EmptyState icon={<Boxes />} title="No matching virtual machines" actions={<ClearFilters folder={folder} />}>
      None {folder && 'in this folder '}matches all of the filters.
    </EmptyState>
  )
}

function EmptyFolder({ id }: { id: string }) {
  return (
    <EmptyState icon={<FolderIcon />} title="This folder is empty" actions={<CreateLink folder={id} />}>
      Drag virtual machines here by their names, or select them and choose <em>Move to folder</em>.
    </EmptyState>
  )
}

function NoVms() {
  return (
    <EmptyState
      icon={<Boxes />}
      title="No virtual machines yet"
      actions={
        <>
          <CreateLink />
          <ButtonLink href={paths.images()}>Upload an image</ButtonLink>
        </>
      }
    >
      Create one from an ISO or a disk image. You can upload the image in the same form.
    </EmptyState>
  )
}

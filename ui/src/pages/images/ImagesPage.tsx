import { useQuery } from '@tanstack/react-query'
import { Copy, Disc3, HardDrive, Pencil, Plus, Trash2 } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { Image, Pool } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { RowButton } from '../../ui/RowButton.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { EditDialog } from '../EditDialog.tsx'
import { UsedBy } from '../UsedBy.tsx'
import { poolColumn } from '../volumes/volume-columns.tsx'
import { ImportButtons } from './downloads/ImportButtons.tsx'
import { ImageBulkActions } from './ImageBulkActions.tsx'
import { ImageCopies } from './ImageCopies.tsx'
import { imageApi, whyNotDelete } from './image-api.ts'
import { DropZone } from './uploads/DropZone.tsx'
import { UploadButton } from './uploads/UploadButton.tsx'
import { UploadList } from './uploads/UploadList.tsx'

const KINDS = { iso: 'ISO', disk: 'Disk image' } as const

function columns(pools: readonly Pool[], rowActions: (image: Image) => React.ReactNode): Column<Image>[] {
  return [
    {
      id: 'name',
      header: 'Name',
      value: image => image.name,
      cell: image => (
        <span className="flex min-w-0 items-center gap-2 [&>svg]:size-3.5 [&>svg]:shrink-0 [&>svg]:text-ink-3">
          {image.state.kind === 'iso' ? <Disc3 aria-hidden /> : <HardDrive aria-hidden />}
          <span className="truncate font-medium" title={image.config.description || image.name}>
            {image.name}
          </span>
        </span>
      ),
    },
    {
      id: 'kind',
      header: 'Type',
      width: '9rem',
      from: 'sm',
      value: image => KINDS[image.state.kind],
      cell: image => (
        <>
          {KINDS[image.state.kind]}
          {image.state.kind === 'disk' && <span className="text-ink-3"> {image.state.format}</span>}
        </>
      ),
    },
    {
      id: 'size',
      header: 'File',
      width: '6.5rem',
      align: 'right',
      search: false,
      unit: 'bytes',
      value: image => image.state.sizeBytes,
      cell: image => formatBytes(image.state.sizeBytes),
    },
    {
      id: 'disk',
      header: 'Disk size',
      width: '6.5rem',
      align: 'right',
      from: 'md',
      search: false,
      unit: 'bytes',
      value: image => (image.state.kind === 'disk' ? image.state.virtualSizeBytes : null),
      cell: image => (image.state.kind === 'disk' ? formatBytes(image.state.virtualSizeBytes) : '–'),
    },
    ...poolColumn<Image>(pools, ({ state }) => state.poolIds ?? [state.poolId]),
    {
      id: 'used',
      header: 'Used by',
      width: '11rem',
      from: 'xl',
      value: image => image.state.usedBy.map(user => user.name).join(' '),
      cell: image => <UsedBy refs={image.state.usedBy} />,
    },
    {
      id: 'created',
      header: 'Added',
      width: '7.5rem',
      from: 'xl',
      search: false,
      value: image => Date.parse(image.createdAt),
      exported: image => image.createdAt,
      cell: image => <Ago at={image.createdAt} />,
    },
    { id: 'actions', header: '', width: pools.length > 1 ? '9rem' : '7rem', align: 'right', cell: rowActions },
  ]
}

/** All images, and adding more: with the button, or by dropping files anywhere on the page. */
export function ImagesPage() {
  usePage('Images')
  const query = useQuery(queries.images())
  const go = useNavigateTo()
  const pools = useQuery(queries.pools()).data
  const [edited, setEdited] = useState<Image | null>(null)
  const [copied, setCopied] = useState<Image | null>(null)
  const denied = useDenied('volumes:write')
  const createDenied = useDenied('vms:write')
  const remove = useAction({
    title: (image: Image) => `Delete ${image.name}`,
    run: (image: Image) => imageApi.delete(image.id),
    done: (_result, image) => `${image.name} deleted`,
    refresh: [['images'], ['pools'], ['tasks']],
  })
  const { mutate } = remove
  const table = useMemo(() => {
    const ask = async (image: Image) => {
      const message = 'All its copies are deleted. VMs created from it keep their disks.'
      if (await confirm({ title: `Delete ${image.name}?`, message, action: 'Delete' })) mutate(image)
    }
    return columns(pools ?? [], image => (
      <span className="flex justify-end gap-0.5">
        <RowButton
          label={`Create VM from ${image.name}`}
          icon={<Plus />}
          disabledReason={createDenied}
          onClick={() => go(`${paths.vmCreate()}?image=${image.id}`)}
        />
        <RowButton
          label={`Edit ${image.name}`}
          icon={<Pencil />}
          disabledReason={denied}
          onClick={() => setEdited(image)}
        />
        {(pools?.length ?? 0) > 1 && (
          <RowButton
            label={`Copy ${image.name} to another pool`}
            icon={<Copy />}
            disabledReason={denied}
            onClick={() => setCopied(image)}
          />
        )}
        <RowButton
          label={`Delete ${image.name}`}
          icon={<Trash2 />}
          disabledReason={denied ?? whyNotDelete(image)}
          onClick={() => void ask(image)}
        />
      </span>
    ))
  }, [denied, createDenied, mutate, go, pools])
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the images" page />
  return (
    <DropZone>
      <PageHeader
        title="Images"
        actions={
          <>
            <ImportButtons />
            <UploadButton variant="primary" label="Upload image" />
          </>
        }
      />
      <div className="px-5 pb-3 empty:hidden">
        <UploadList />
      </div>
      <DataTable<Image>
        label="Images"
        columns={table}
        rows={query.data}
        getRowId={image => image.id}
        rowLabel={image => image.name}
        initialSort={{ id: 'name', desc: false }}
        bulkActions={(selected, clear) => <ImageBulkActions selected={selected} clear={clear} />}
        empty={
          <EmptyState
            icon={<Disc3 />}
            title="No images yet"
            actions={<UploadButton variant="primary" label="Upload image" />}
          >
            Drop an ISO or a disk image anywhere on this page, or import a cloud image, which is ready to start.
          </EmptyState>
        }
      />
      {copied && <ImageCopies image={copied} onClose={() => setCopied(null)} />}
      {edited && <EditDialog item={edited} kind="images" onClose={() => setEdited(null)} />}
    </DropZone>
  )
}

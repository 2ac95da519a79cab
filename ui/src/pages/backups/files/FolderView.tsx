import { keepPreviousData, useInfiniteQuery } from '@tanstack/react-query'
import { ChevronRight, Download, File, FileCog, FileSymlink, Folder } from 'lucide-react'
import { useRef, useState } from 'react'
import type { BackupFile } from '../../../../../mgmt/api-types.ts'
import { api, apiUrl } from '../../../api/client.ts'
import { FormError } from '../../../components/FormError.tsx'
import { Button, buttonClass } from '../../../ui/Button.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { Spinner } from '../../../ui/Spinner.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { formatBytes } from '../../../util/units.ts'

const PAGE = 200
const TOP = { name: 'Top', path: '/' }
const ICONS = { folder: Folder, file: File, link: FileSymlink, special: FileCog }

type RowProps = { file: BackupFile; href: string; onOpen: () => void }

function Row({ file: { name, type, sizeBytes, modifiedAt, linkTarget }, href, onOpen }: RowProps) {
  const Icon = ICONS[type]
  return (
    <li className="flex min-h-9 items-center gap-2 border-b px-2 last:border-b-0">
      <Icon role="img" aria-label={type} className="size-4 shrink-0 text-ink-3" />
      <span className="min-w-0 flex-1 py-1 wrap-anywhere">
        {type === 'folder' ? (
          <button type="button" className="text-left font-medium hover:underline" onClick={onOpen}>
            <bdi>{name}</bdi>
          </button>
        ) : (
          <bdi>{name}</bdi>
        )}
        {linkTarget !== null && <span className="text-ink-3"> → {linkTarget}</span>}
      </span>
      {sizeBytes !== null && <span className="num shrink-0 text-ink-2">{formatBytes(sizeBytes)}</span>}
      <span className="num w-40 shrink-0 text-right text-ink-3 max-sm:hidden">
        {modifiedAt && formatDateTime(modifiedAt)}
      </span>
      <span className="flex w-8 shrink-0 justify-end">
        {(type === 'file' || type === 'folder') && (
          <a href={href} download aria-label={`Download ${name}`} className={buttonClass('ghost', 'sm')}>
            <Download />
          </a>
        )}
      </span>
    </li>
  )
}

/** Browses one file system of an open backup. */
export function FolderView({ restoreId: id, fileSystem }: { restoreId: string; fileSystem: string }) {
  const [trail, setTrail] = useState([TOP])
  const [search, setSearch] = useState('')
  const navigation = useRef<HTMLElement>(null)
  const { path } = trail.at(-1) ?? TOP
  const list = useInfiniteQuery({
    queryKey: ['backup-files', id, fileSystem, path, search],
    queryFn({ pageParam: pageToken, signal }) {
      const query = { fileSystem, path, search, limit: PAGE, pageToken }
      return api('GET', '/file-restores/{id}/files', { params: { id }, query, signal })
    },
    initialPageParam: undefined as string | undefined,
    getNextPageParam: ({ nextPage }) => nextPage,
    // The rows stay while the filter is typed, but not those of another folder.
    placeholderData: (data, before) => (before?.queryKey[3] === path ? keepPreviousData(data) : undefined),
    staleTime: Number.POSITIVE_INFINITY,
  })
  const goTo = (next: typeof trail) => {
    setTrail(next)
    setSearch('')
    // The button that was pressed disappears.
    navigation.current?.focus()
  }
  const hrefOf = (path: string, format: 'zip' | 'tar' = 'zip') =>
    apiUrl('/file-restores/{id}/content', { params: { id }, query: { fileSystem, path, format } })
  const [first] = list.data?.pages ?? []
  const files = list.data?.pages.flatMap(({ items }) => items) ?? []

  return (
    <>
      <div className="flex flex-wrap items-center gap-2">
        <nav ref={navigation} tabIndex={-1} aria-label="Path" className="min-w-0 flex-1 outline-none max-sm:basis-full">
          <ol className="flex flex-wrap items-center gap-1">
            {trail.map((folder, at) => (
              <li key={folder.path} className="flex min-w-0 items-center gap-1">
                {at > 0 && <ChevronRight aria-hidden className="size-3 shrink-0 text-ink-3" />}
                <button
                  type="button"
                  aria-current={folder.path === path ? 'location' : undefined}
                  className="min-h-6 min-w-6 truncate text-ink-2 hover:underline aria-[current]:font-medium aria-[current]:text-ink"
                  onClick={() => goTo(trail.slice(0, at + 1))}
                >
                  {folder.name}
                </button>
              </li>
            ))}
          </ol>
        </nav>
        <span className="w-44 max-sm:flex-1">
          <Input
            type="search"
            aria-label="Filter by name"
            placeholder="Filter by name"
            maxLength={255}
            value={search}
            onChange={event => setSearch(event.target.value)}
          />
        </span>
        <Menu trigger={<Button icon={<Download />}>Download folder</Button>}>
          <MenuItem render={<a href={hrefOf(path, 'zip')} download />}>As ZIP</MenuItem>
          <MenuItem render={<a href={hrefOf(path, 'tar')} download />}>As tar, with owners and attributes</MenuItem>
        </Menu>
      </div>
      <FormError error={list.error} />
      {first?.truncated && (
        <Notice tone="warn" title="This folder is too large to list in full. Download it instead." />
      )}
      <div className="min-h-56 rounded-md border">
        {files.length > 0 ? (
          <ul aria-label="Files">
            {files.map(file => (
              <Row key={file.path} file={file} href={hrefOf(file.path)} onOpen={() => goTo([...trail, file])} />
            ))}
          </ul>
        ) : (
          <p role="status" className="flex justify-center py-20 text-ink-3">
            {list.isPending ? <Spinner /> : first && (search ? 'No name matches.' : 'This folder is empty.')}
          </p>
        )}
      </div>
      {list.hasNextPage && (
        <Button busy={list.isFetchingNextPage} onClick={() => void list.fetchNextPage()}>
          Show more ({files.length} of {first?.total})
        </Button>
      )}
    </>
  )
}

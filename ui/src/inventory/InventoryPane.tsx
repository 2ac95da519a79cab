import { useQuery } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import { ListTree } from 'lucide-react'
import { lazy, Suspense, useEffect, useSyncExternalStore } from 'react'
import { useDenied } from '../api/can.ts'
import { queries } from '../api/queries.ts'
import { useSearchParam } from '../components/page.ts'
import { createStore, useStore } from '../stores/create-store.ts'
import { storedStore } from '../stores/stored.ts'
import { IconButton } from '../ui/IconButton.tsx'
import { GROUPINGS, type Grouping } from './groups.ts'

const FolderTree = lazy(async () => ({ default: (await import('./FolderTree.tsx')).FolderTree }))
const GroupTree = lazy(async () => ({ default: (await import('./GroupTree.tsx')).GroupTree }))

/** With the other pages of their sections, so that the links between those stay in place. */
const INVENTORY_PAGE =
  /^\/(vms(?!\/new$)|snapshots|schedules|resource-pools|hosts|pools|volumes|images|(host-)?networks|routers|security-groups)(\/|$)/
const FITS = matchMedia('(min-width: 64rem)')
/** From this width on, the tree takes nothing away from the page. */
const IS_WIDE = matchMedia('(min-width: 104rem)').matches

type Choice = { isShown?: boolean; by: Grouping }
const choiceStore = storedStore<Choice>('tree', { by: 'folder' })
/** The tree that a link has asked for. It does not replace the stored choice. */
const linkedStore = createStore<Grouping | undefined>(undefined)

const groupingOf = (text: string) => GROUPINGS.find(({ value }) => value === text)?.value

function onResize(listener: () => void) {
  FITS.addEventListener('change', listener)
  return () => FITS.removeEventListener('change', listener)
}

/** Until the user decides, the tree is shown in a wide window, or if there are folders. */
function useTree() {
  const fits = useSyncExternalStore(onResize, () => FITS.matches)
  const isInventory = useLocation({ select: ({ pathname }) => INVENTORY_PAGE.test(pathname) })
  const isOffered = useDenied('vms:read') === null && fits && isInventory
  const hasFolders = Boolean(useQuery({ ...queries.folders(), enabled: isOffered }).data?.length)
  const [inUrl, putInUrl] = useSearchParam('tree', '')
  useEffect(() => linkedStore.set(before => groupingOf(inUrl) ?? before), [inUrl])
  const [choice, linked] = [useStore(choiceStore), useStore(linkedStore)]
  return {
    isOffered,
    isShown: linked !== undefined || (choice.isShown ?? (IS_WIDE || hasFolders)),
    by: linked ?? groupingOf(choice.by) ?? 'folder',
    choose(next: Choice) {
      if (inUrl !== '') putInUrl('')
      linkedStore.set(undefined)
      choiceStore.set(next)
    },
  }
}

export function TreeToggle() {
  const { isOffered, isShown, by, choose } = useTree()
  if (!isOffered) return null
  return (
    <IconButton
      label={isShown ? 'Hide tree' : 'Show tree'}
      icon={<ListTree />}
      side="bottom"
      className="-ml-2"
      onClick={() => choose({ isShown: !isShown, by })}
    />
  )
}

/** The tree beside the pages of VMs, hosts, pools and networks. It stays mounted from one to the next. */
export function InventoryPane() {
  const { isOffered, isShown, by, choose } = useTree()
  if (!isOffered || !isShown) return null
  return (
    <nav
      aria-label={by === 'folder' ? 'Folders' : 'Inventory'}
      className="relative flex min-h-0 w-56 shrink-0 flex-col border-r"
    >
      <div className="flex h-9 shrink-0 items-center border-b pl-4">
        <select
          aria-label="Tree"
          value={by}
          onChange={event => choose({ isShown, by: groupingOf(event.target.value) ?? by })}
          className="h-6 rounded-xs bg-panel text-xs font-medium text-ink-2"
        >
          {GROUPINGS.map(({ value, label }) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
      </div>
      <Suspense>{by === 'folder' ? <FolderTree /> : <GroupTree key={by} by={by} />}</Suspense>
    </nav>
  )
}

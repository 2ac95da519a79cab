import { useQueries, useQuery } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import { useMemo } from 'react'
import { pageCommandStore } from '../actions/usePageActions.ts'
import { useSession, whyDenied } from '../api/can.ts'
import { queries } from '../api/queries.ts'
import { searchQueries } from '../api/search-queries.ts'
import { KINDS } from '../search/kinds.ts'
import { useStore } from '../stores/create-store.ts'
import {
  commandItem,
  helpItems,
  offeredItems,
  type PaletteItem,
  PER_GROUP,
  searchItems,
  snapshotItem,
  tagItems,
  taskItem,
  withCommands,
} from './palette-items.ts'
import { useCommands } from './useCommands.ts'
import { recentStore } from './visits.ts'

/** The service searches the snapshots, of which there may be too many to read. */
const MAX_SNAPSHOTS = 100

const together = (lists: { data: PaletteItem[] | undefined }[]) => {
  const items = lists.flatMap(({ data }) => data ?? [])
  // A Set spares the query client from comparing thousands of entries.
  return new Set(items)
}

/** Everything with a name that the user may see. Until a text is typed, only the kinds of recent objects are read. */
function useResources(isSearching: boolean, recent: readonly string[]): PaletteItem[] {
  const session = useSession()
  const named = useQueries({
    queries: KINDS.map(({ path, query, permission, inProjects }) => ({
      ...query,
      enabled:
        whyDenied(session, permission, inProjects ? undefined : []) === null &&
        (isSearching || recent.some(href => href.startsWith(`${path}/`))),
    })),
    combine: together,
  })
  const vms = useQuery(queries.vms()).data
  return useMemo(() => [...named, ...tagItems(vms ?? [])], [named, vms])
}

/** Low-priority groups: their results always come last. */
function useFurtherItems(text: string): PaletteItem[] {
  const tasks = useQuery(queries.tasks()).data
  const snapshots = useQuery(searchQueries.snapshots(text, MAX_SNAPSHOTS)).data
  const help = useQuery({ ...searchQueries.help(), enabled: text !== '' }).data
  return useMemo(
    () => [...(snapshots ?? []).map(snapshotItem), ...(tasks ?? []).map(taskItem), ...helpItems(help ?? [])],
    [snapshots, tasks, help],
  )
}

/** What the palette offers for a text. Without one, the first entry always leads to a page, so Enter changes nothing. */
export function usePaletteItems(query: string): PaletteItem[] {
  const text = query.trim()
  const session = useSession()
  const pathname = useLocation({ select: location => location.pathname })
  const visited = useStore(recentStore).paths
  const resources = useResources(text !== '', visited)
  const onPage = useStore(pageCommandStore)
  const commands = useCommands(text, PER_GROUP)
  const further = useFurtherItems(text)
  return useMemo(() => {
    const fixed = offeredItems(session)
    const page = onPage.map(command => commandItem(command, 'This page'))
    if (text !== '') {
      const found = searchItems([...resources, ...fixed], text)
      return [...withCommands(text, found, searchItems(page, text), commands), ...searchItems(further, text)]
    }
    const recent = visited
      .filter(href => href !== pathname)
      .flatMap(href => resources.find(({ run }) => 'href' in run && run.href === href) ?? [])
      .map(item => ({ ...item, group: 'Recent', detail: item.group }))
    const inGroup = (name: string) => fixed.filter(({ group }) => group === name)
    return [...recent.slice(0, PER_GROUP), ...inGroup('Actions'), ...page.slice(0, PER_GROUP), ...inGroup('Go to')]
  }, [text, session, pathname, visited, resources, onPage, commands, further])
}

import { Dialog } from '@base-ui/react/dialog'
import { useQuery } from '@tanstack/react-query'
import { Command } from 'cmdk'
import { type Ref, useEffect, useMemo, useRef, useState } from 'react'
import { useActions } from '../actions/useActions.ts'
import { pageCommandStore } from '../actions/usePageActions.ts'
import { useSession } from '../api/can.ts'
import { queries } from '../api/queries.ts'
import { searchQueries } from '../api/search-queries.ts'
import { useNavigateTo } from '../components/Link.tsx'
import { useStore } from '../stores/create-store.ts'
import { paletteStore } from '../stores/panels.ts'
import { setTheme } from '../stores/theme.ts'
import {
  commandItem,
  folderItem,
  helpItems,
  offeredItems,
  type PaletteItem,
  resourceItem,
  searchItems,
  snapshotItem,
  tagItems,
  taskItem,
  vmItem,
  withCommands,
} from './palette-items.ts'
import { useLogout } from './UserMenu.tsx'
import { useCommands } from './useCommands.ts'

const PER_GROUP = 6

/** Low-priority groups: their results always come last. */
function useFurtherItems(query: string): PaletteItem[] {
  const text = query.trim()
  const tasks = useQuery(queries.tasks()).data
  const snapshots = useQuery(searchQueries.snapshots(text, PER_GROUP)).data
  const help = useQuery({ ...searchQueries.help(), enabled: text !== '' }).data
  const known = useMemo(() => [...(tasks ?? []).map(taskItem), ...helpItems(help ?? [])], [tasks, help])
  return useMemo(() => {
    if (text === '') return []
    return searchItems([...(snapshots ?? []).map(snapshotItem), ...known], text, PER_GROUP)
  }, [text, snapshots, known])
}

function useItems(query: string): PaletteItem[] {
  const vms = useQuery(queries.vms()).data
  const folders = useQuery(queries.folders()).data
  const images = useQuery(queries.images()).data
  const volumes = useQuery(queries.volumes()).data
  const pools = useQuery(queries.pools()).data
  const networks = useQuery(queries.networks()).data
  const hosts = useQuery(queries.hosts()).data
  const onPage = useStore(pageCommandStore)
  const commands = useCommands(query, PER_GROUP)
  // Computed once, not for every typed letter.
  const resources = useMemo(
    () => [
      ...(vms ?? []).map(vmItem),
      ...(folders ?? []).map(folderItem),
      ...tagItems(vms ?? []),
      ...(hosts ?? []).map(one => resourceItem('hosts', one, one.state.addresses)),
      ...(images ?? []).map(one => resourceItem('images', one)),
      ...(volumes ?? []).map(one => resourceItem('volumes', one)),
      ...(pools ?? []).map(one => resourceItem('pools', one)),
      ...(networks ?? []).map(one => resourceItem('networks', one)),
    ],
    [vms, folders, images, volumes, pools, networks, hosts],
  )
  const session = useSession()
  const further = useFurtherItems(query)
  return useMemo(() => {
    const fixed = offeredItems(session)
    const page = onPage.map(command => commandItem(command, 'This page'))
    if (query.trim() === '') {
      return [
        ...fixed.filter(item => item.group === 'Actions'),
        ...page.slice(0, PER_GROUP),
        ...fixed.filter(item => item.group === 'Go to'),
      ]
    }
    const found = searchItems([...resources, ...fixed], query, PER_GROUP)
    return [...withCommands(query, found, searchItems(page, query, PER_GROUP), commands), ...further]
  }, [query, resources, onPage, commands, further, session])
}

/** Unique key of an entry. */
function entryValue(item: PaletteItem): string {
  return `${item.group} ${item.id}`
}

function PaletteBody({ input }: { input: Ref<HTMLInputElement> }) {
  const [query, setQuery] = useState('')
  const [chosen, setChosen] = useState('')
  // Not deferred: Enter would open a result for fewer letters.
  const items = useItems(query)
  const best = items[0] ? entryValue(items[0]) : ''
  // Enter selects the best match, unless another was chosen since it changed.
  useEffect(() => setChosen(best), [best])
  const groups = [...new Set(items.map(item => item.group))]
  const go = useNavigateTo()
  const logout = useLogout()
  const { perform } = useActions()
  const run = (item: PaletteItem) => {
    // It stays selectable, so that Enter does not run another command in its place.
    if (item.disabled) return
    paletteStore.set(false)
    if ('href' in item.run) go(item.run.href)
    else if ('theme' in item.run) setTheme(item.run.theme)
    else if ('command' in item.run) item.run.command.run(perform)
    else void logout()
  }
  return (
    <Command
      label="Search and commands"
      value={chosen}
      onValueChange={setChosen}
      shouldFilter={false}
      loop
      className="flex min-h-0 flex-col"
    >
      <Command.Input
        ref={input}
        value={query}
        onValueChange={setQuery}
        placeholder="Search, or type a command: migrate web-1 to bravo"
        className="h-12 shrink-0 border-b bg-transparent px-4 text-base outline-none pointer-coarse:text-lg"
      />
      <Command.List className="max-h-[min(24rem,60dvh)] overflow-y-auto p-1.5">
        <Command.Empty className="px-3 py-8 text-center text-ink-3">No results for “{query}”.</Command.Empty>
        {groups.map(group => (
          <Command.Group
            key={group}
            heading={group}
            className="[&_[cmdk-group-heading]]:px-2.5 [&_[cmdk-group-heading]]:pt-2 [&_[cmdk-group-heading]]:pb-1 [&_[cmdk-group-heading]]:text-2xs [&_[cmdk-group-heading]]:text-ink-3"
          >
            {items
              .filter(item => item.group === group)
              .map(item => (
                <Command.Item
                  key={item.id}
                  value={entryValue(item)}
                  onSelect={() => run(item)}
                  className="flex h-8.5 items-center gap-2.5 rounded-sm px-2.5 select-none data-[selected=true]:bg-active pointer-coarse:h-11"
                >
                  <item.icon aria-hidden strokeWidth={1.75} className="size-4 text-ink-3" />
                  <span className={item.disabled ? 'truncate text-ink-3' : 'truncate'}>{item.label}</span>
                  {item.detail && (
                    <span className="ml-auto max-w-1/2 shrink-0 truncate text-xs text-ink-3">{item.detail}</span>
                  )}
                </Command.Item>
              ))}
          </Command.Group>
        ))}
      </Command.List>
    </Command>
  )
}

/** Search for pages, actions and resources. Opens with Ctrl-K or ⌘K. */
export function CommandPalette() {
  const open = useStore(paletteStore)
  const input = useRef<HTMLInputElement>(null)
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.key.toLowerCase() !== 'k' || !(event.metaKey || event.ctrlKey) || event.shiftKey) return
      event.preventDefault()
      paletteStore.set(current => !current)
    }
    window.addEventListener('keydown', onKey)
    return () => window.removeEventListener('keydown', onKey)
  }, [])
  return (
    <Dialog.Root open={open} onOpenChange={next => paletteStore.set(next)}>
      <Dialog.Portal>
        <Dialog.Backdrop className="fade fixed inset-0 z-40 bg-black/25" />
        <Dialog.Popup
          aria-label="Search and commands"
          // `autoFocus` would move the focus before the dialog has stored where to return it.
          initialFocus={input}
          className="pop fixed inset-x-3 top-[10vh] z-50 mx-auto flex max-w-140 flex-col overflow-hidden rounded-lg bg-raised shadow-modal outline-none"
        >
          <PaletteBody input={input} />
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  )
}

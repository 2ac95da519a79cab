import { Dialog } from '@base-ui/react/dialog'
import { Command } from 'cmdk'
import { type Ref, useEffect, useRef, useState } from 'react'
import { useActions } from '../actions/useActions.ts'
import { useNavigateTo } from '../components/Link.tsx'
import { useStore } from '../stores/create-store.ts'
import { paletteStore, sessionEndedStore } from '../stores/panels.ts'
import { setTheme } from '../stores/theme.ts'
import { type PaletteItem, shortened } from './palette-items.ts'
import { useLogout } from './UserMenu.tsx'
import { usePaletteItems } from './usePaletteItems.ts'

/** Unique key of an entry. */
function entryValue(item: PaletteItem): string {
  return `${item.group} ${item.id}`
}

function PaletteBody({ input }: { input: Ref<HTMLInputElement> }) {
  const [query, setQuery] = useState('')
  const [chosen, setChosen] = useState('')
  // Not deferred: Enter would open a result for fewer letters.
  const found = usePaletteItems(query)
  const [expanded, setExpanded] = useState<string>()
  const items = query.trim() === '' ? found : shortened(found, query, expanded)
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
    if ('expand' in item.run) return setExpanded(item.run.expand)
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
        onValueChange={text => {
          setQuery(text)
          setExpanded(undefined)
        }}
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
      // It would open above the login that covers the page.
      if (!sessionEndedStore.get()) paletteStore.set(current => !current)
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

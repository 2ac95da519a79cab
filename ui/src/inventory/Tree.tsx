import { defaultRangeExtractor, useVirtualizer } from '@tanstack/react-virtual'
import { ChevronRight } from 'lucide-react'
import { type KeyboardEvent, useEffect, useEffectEvent, useMemo, useState } from 'react'
import { flushSync } from 'react-dom'
import { useActions } from '../actions/useActions.ts'
import { VM_ACTIONS } from '../actions/vm-actions.ts'
import { stateView } from '../pages/vms/vm-state.ts'
import { createStore, useStore } from '../stores/create-store.ts'
import { nextRow } from '../table/useRowKeys.ts'
import { StateDot } from '../ui/StateBadge.tsx'
import { cx } from '../util/cx.ts'
import { paths } from '../util/paths.ts'
import { type Branch, type Row, rowsOf, wayTo } from './branches.ts'
import { TreeEntry } from './TreeEntry.tsx'
import { useOpenPage } from './useInventory.ts'

/** Pixels; larger for touch screens. */
const ROW_HEIGHT = matchMedia('(pointer: coarse)').matches ? 41 : 31
const PADDING = 8

/** The open branches, kept while the tree is hidden. */
const openStore = createStore<ReadonlySet<string>>(new Set())
const setOpen = (id: string, isOpen: boolean) =>
  openStore.set(open => new Set(isOpen ? [...open, id] : [...open].filter(each => each !== id)))

function Expander({ branch, isOpen }: { branch: Branch; isOpen: boolean }) {
  if (branch.vms.length === 0 && !branch.branches?.length) return null
  return (
    <button
      type="button"
      tabIndex={-1}
      aria-expanded={isOpen}
      aria-label={`Virtual machines of ${branch.label}`}
      onClick={() => setOpen(branch.id, !isOpen)}
      className="flex size-6 items-center justify-center rounded-xs text-ink-3 hover:text-ink"
    >
      <ChevronRight aria-hidden className={cx('size-3.5 transition-transform', isOpen && 'rotate-90')} />
    </button>
  )
}

/** Branches with their VMs, as virtual rows. The arrow keys move through them, and open and close branches. */
export function Tree({ branches }: { branches: readonly Branch[] }) {
  const { openMenu } = useActions()
  const page = useOpenPage()
  const open = useStore(openStore)
  const rows = useMemo(() => rowsOf(branches, open), [branches, open])
  const [scroller, setScroller] = useState<HTMLElement | null>(null)
  const [focused, setFocused] = useState(0)
  const active = Math.min(focused, rows.length - 1)
  const virtual = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller,
    estimateSize: () => ROW_HEIGHT,
    overscan: 6,
    paddingStart: PADDING,
    paddingEnd: PADDING,
    // The active row stays mounted, because it may have the focus or be dragged.
    rangeExtractor: range => [...new Set([...defaultRangeExtractor(range), active])].sort((a, b) => a - b),
  })
  const isCurrent = ({ branch, vm }: Row) => (vm ? vm.id === page.id : branch.isCurrent)
  const moveTo = (index: number) => {
    setFocused(index)
    virtual.scrollToIndex(index)
  }

  // Only a new page or a new place reveals the current object, so that the user can close its branch or scroll away.
  const place = useMemo(() => `${page.id} ${wayTo(branches, page.id, new Set())}`, [branches, page.id])
  const [revealed, setRevealed] = useState('')
  const openWay = useEffectEvent(() => {
    for (const id of wayTo(branches, page.id, open) ?? []) setOpen(id, true)
  })
  const showCurrent = useEffectEvent(() => {
    const isActive = rows[active] !== undefined && isCurrent(rows[active])
    if (!isActive && rows.some(isCurrent)) moveTo(rows.findIndex(isCurrent))
  })
  useEffect(() => {
    if (revealed === place) return showCurrent()
    openWay()
    setRevealed(place)
  }, [place, revealed])

  const onKeyDown = (event: KeyboardEvent) => {
    const { key, target, currentTarget } = event
    const row = rows[active]
    if (!row || !(target instanceof HTMLAnchorElement) || event.metaKey || event.ctrlKey || event.altKey) return
    const isOpen = open.has(row.branch.id)
    if (!row.vm && key === (isOpen ? 'ArrowLeft' : 'ArrowRight')) return setOpen(row.branch.id, !isOpen)
    const next =
      key === 'ArrowLeft'
        ? rows.findLastIndex(({ depth }, index) => index < active && depth < row.depth)
        : nextRow(key, active, rows.length, Math.floor((scroller?.clientHeight ?? 0) / ROW_HEIGHT))
    if (next === undefined || next < 0) return
    event.preventDefault()
    flushSync(() => moveTo(next))
    currentTarget.querySelector<HTMLElement>(`[data-tree-row="${next}"] a`)?.focus()
  }

  const entryAt = ({ index, start }: { index: number; start: number }) => {
    const row = rows[index]
    if (row === undefined) return null
    const { branch, vm, depth } = row
    const common = { index, depth, top: start, tabIndex: index === active ? 0 : -1, onFocus: () => setFocused(index) }
    return vm ? (
      <TreeEntry
        key={`${branch.id} ${vm.id}`}
        {...common}
        label={vm.name}
        href={page.withTab(paths.vm(vm.id))}
        isCurrent={isCurrent(row)}
        dragged={{ vms: [vm.id] }}
        onMenu={at => openMenu(VM_ACTIONS, [vm], at)}
      >
        <StateDot {...stateView(vm)} />
      </TreeEntry>
    ) : (
      <TreeEntry key={branch.id} {...common} {...branch}>
        <Expander branch={branch} isOpen={open.has(branch.id)} />
      </TreeEntry>
    )
  }
  return (
    <div ref={setScroller} className="min-h-0 flex-1 overflow-y-auto px-2 [contain:strict]">
      <ul className="relative" style={{ height: virtual.getTotalSize() }} onKeyDown={onKeyDown}>
        {virtual.getVirtualItems().map(entryAt)}
      </ul>
    </div>
  )
}

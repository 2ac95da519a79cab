import { useVirtualizer } from '@tanstack/react-virtual'
import { Download } from 'lucide-react'
import {
  type CSSProperties,
  type DragEvent,
  type FocusEvent,
  type MouseEvent,
  type ReactNode,
  type SyntheticEvent,
  useState,
} from 'react'
import { Button } from '../ui/Button.tsx'
import { IconButton } from '../ui/IconButton.tsx'
import { Skeleton } from '../ui/Skeleton.tsx'
import { saveFile } from '../util/save-file.ts'
import { type Chooser, ColumnChooser } from './ColumnChooser.tsx'
import { type Column, columnsFor, minWidthOf, type Sort, tracksOf } from './columns.ts'
import { csvOf } from './csv.ts'
import { TableHead } from './TableHead.tsx'
import { TableRow } from './TableRow.tsx'
import { BulkBar, FilterBox } from './Toolbar.tsx'
import { useColumnsThatFit } from './useColumnsThatFit.ts'
import { useRowKeys } from './useRowKeys.ts'
import { useRows } from './useRows.ts'
import { useSelection } from './useSelection.ts'
import { useView } from './useView.ts'

type Props<T extends object> = {
  /** Label of the table and its filter: "Virtual machines". */
  label: string
  /** Must be stable across renders: module scope or `useMemo`. */
  columns: readonly Column<T>[]
  /** Undefined while loading. Must be stable: the query's own array. */
  rows: readonly T[] | undefined
  getRowId: (row: T) => string
  /** Label of a row for screen readers. */
  rowLabel: (row: T) => string
  onOpen?: (row: T) => void
  /** Opens the context menu of `row`. If it is selected, `rows` are all selected ones, and `clear` deselects them. */
  onMenu?: (chosen: { row: T; rows: readonly T[]; clear?: () => void }, at: MouseEvent) => void
  /** Lets rows be dragged by their links; a selected one includes the other selected ones. */
  onDrag?: (rows: readonly T[], data: DataTransfer) => void
  /** Makes rows selectable; renders actions for the selected ones. */
  bulkActions?: (selected: T[], clear: () => void) => ReactNode
  /** Content right of the filter. */
  toolbar?: ReactNode
  /** Lets the user show and hide columns. */
  chooser?: Chooser
  /** Shown instead of an empty table. */
  empty?: ReactNode
  initialSort?: Sort
  /** Initial text of the filter. */
  initialFilter?: string
  /** What the filter finds a row by, besides its columns and its description. Must be stable. */
  words?: (row: T) => string
  /** True while rows or values are still being read. */
  isPartial?: boolean
}

/** Pixels; larger for touch screens. */
const ROW_HEIGHT = matchMedia('(pointer: coarse)').matches ? 44 : 36
const CHECKBOX = { width: '2.5rem' }
const NO_ROWS: readonly never[] = []

/** The number of the row in which an event happened; undefined in dialogs and menus of a row. */
function rowOf({ target }: SyntheticEvent): number | undefined {
  const index = target instanceof Element ? target.closest('tr')?.dataset.rowIndex : undefined
  return index === undefined ? undefined : Number(index)
}

const isIn = ({ target }: SyntheticEvent, selector: string): boolean =>
  target instanceof Element && target.closest(selector) !== null

/** Table for long lists: sorting, filtering, selection, keyboard navigation, and virtual rows. */
export function DataTable<T extends object>(props: Props<T>) {
  const { label, rows, getRowId, rowLabel, onOpen, bulkActions, toolbar, chooser, empty, initialSort } = props
  const { query, setQuery, sort, sortBy } = useView(props.initialFilter ?? '', initialSort)
  const [scroller, setScroller] = useState<HTMLElement | null>(null)
  const columns = useColumnsThatFit(props.columns, scroller, chooser?.choice)
  const shown = useRows({ columns: props.columns, rows: rows ?? NO_ROWS, query, sort, words: props.words })
  const selection = useSelection(shown, getRowId)
  const { selected } = selection
  const selectable = bulkActions !== undefined
  const virtual = useVirtualizer({
    count: shown.length,
    getScrollElement: () => scroller,
    estimateSize: () => ROW_HEIGHT,
    overscan: 8,
  })
  const open = (index: number) => {
    const row = shown[index]
    if (row) onOpen?.(row)
  }
  const keys = useRowKeys({
    count: shown.length,
    pageSize: () => Math.max(1, Math.floor((scroller?.clientHeight ?? 0) / ROW_HEIGHT) - 1),
    scrollTo: index => virtual.scrollToIndex(index),
    onOpen: onOpen && open,
    onToggle: selectable ? selection.toggle : undefined,
  })
  const click = (event: MouseEvent) => {
    const index = rowOf(event)
    if (index === undefined) return
    const isMarking = window.getSelection()?.toString()
    if (isIn(event, 'input')) selection.toggle(index, event.shiftKey)
    else if (!isMarking && !isIn(event, 'a,button')) open(index)
  }
  const focus = (event: FocusEvent) => {
    const index = rowOf(event)
    if (index !== undefined) keys.setActive(index)
  }
  const menu = (event: MouseEvent) => {
    const row = shown[rowOf(event) ?? -1]
    // Marked text keeps the browser's menu, to copy it.
    if (!row || !props.onMenu || (window.getSelection()?.toString() && !isIn(event, 'a'))) return
    event.preventDefault()
    props.onMenu(selection.has(row) ? { row, rows: selected, clear: selection.clear } : { row, rows: [row] }, event)
  }
  const drag = (event: DragEvent) => {
    const row = isIn(event, 'a') ? shown[rowOf(event) ?? -1] : undefined
    if (row) props.onDrag?.(selection.has(row) ? selected : [row], event.dataTransfer)
  }

  const exportCsv = () => {
    const text = csvOf(
      shown,
      chooser ? columnsFor(props.columns, Number.POSITIVE_INFINITY, chooser.choice) : props.columns,
    )
    saveFile(new Blob([text], { type: 'text/csv' }), `${label.toLowerCase().replaceAll(' ', '-')}.csv`)
  }

  if (rows?.length === 0 && empty) {
    // The filter stays visible when it matches nothing.
    return (
      <>
        {toolbar && <div className="flex min-h-11 shrink-0 items-center justify-end px-5 pb-2">{toolbar}</div>}
        {empty}
      </>
    )
  }
  const items = virtual.getVirtualItems()
  const before = items[0]?.start ?? 0
  const after = virtual.getTotalSize() - (items.at(-1)?.end ?? 0)
  const tracks = [...(selectable ? [CHECKBOX] : []), ...columns]
  const minWidth = columns.some(({ id }) => chooser?.choice[id]) ? minWidthOf(tracks) : undefined
  const isAll = shown.length > 0 && selected.length === shown.length
  return (
    <div className="flex min-h-0 flex-1 flex-col">
      <div className="flex min-h-11 shrink-0 flex-wrap items-center gap-2 px-5 pb-2">
        {selected.length > 0 && bulkActions ? (
          <BulkBar count={selected.length} onClear={selection.clear}>
            {bulkActions(selected, selection.clear)}
          </BulkBar>
        ) : (
          <>
            <FilterBox label={`Filter ${label.toLowerCase()}`} value={query} onChange={setQuery} />
            <span className="num text-xs text-ink-3 max-sm:hidden" role="status">
              {rows && (query ? `${shown.length} of ${rows.length}` : rows.length)}
            </span>
            {chooser && <ColumnChooser all={props.columns} shown={columns} {...chooser} />}
            <IconButton
              label="Export CSV"
              icon={<Download />}
              className="max-sm:hidden"
              disabledReason={rows === undefined || props.isPartial ? 'The list is still loading' : null}
              onClick={exportCsv}
            />
            {toolbar && <div className="ml-auto flex items-center gap-2 max-sm:w-full">{toolbar}</div>}
          </>
        )}
      </div>
      <div ref={setScroller} className="min-h-0 flex-1 overflow-auto border-t [contain:strict] [overflow-anchor:none]">
        <table
          aria-label={label}
          aria-rowcount={shown.length + 1}
          className="block"
          style={{ '--columns': tracksOf(tracks), minWidth } as CSSProperties}
        >
          <TableHead
            label={label}
            columns={columns}
            sort={sort}
            onSort={sortBy}
            selected={selectable ? (isAll ? 'all' : selected.length > 0 ? 'some' : 'none') : undefined}
            onSelectAll={isSelected => (isSelected ? selection.selectAll() : selection.clear())}
          />
          <tbody
            className="block"
            onKeyDown={keys.onKeyDown}
            onClick={click}
            onFocus={focus}
            onDragStart={drag}
            onContextMenu={menu}
          >
            {before > 0 && <Gap height={before} />}
            {items.map(({ index }) => {
              const row = shown[index]
              return (
                row && (
                  <TableRow
                    key={getRowId(row)}
                    row={row}
                    index={index}
                    label={rowLabel(row)}
                    columns={columns}
                    selected={selectable ? selection.has(row) : undefined}
                    active={index === keys.active}
                    opens={onOpen !== undefined}
                  />
                )
              )
            })}
            {after > 0 && <Gap height={after} />}
          </tbody>
        </table>
        {rows === undefined && <LoadingRows />}
        {rows && rows.length > 0 && shown.length === 0 && (
          <div className="flex flex-col items-center gap-3 px-5 py-10 text-center text-ink-2">
            <p role="status" className="max-w-full wrap-anywhere">
              No results for “{query}”.
            </p>
            <Button onClick={() => setQuery('')}>Clear the filter</Button>
          </div>
        )}
      </div>
    </div>
  )
}

/** Placeholder for rows that are not rendered. */
function Gap({ height }: { height: number }) {
  return (
    <tr aria-hidden className="block" style={{ height }}>
      <td />
    </tr>
  )
}

function LoadingRows() {
  return (
    <div role="status" aria-label="Loading">
      {['w-40', 'w-56', 'w-48', 'w-64', 'w-44', 'w-52'].map(width => (
        <div key={width} className="flex h-9 items-center border-b px-5">
          <Skeleton className={width} />
        </div>
      ))}
    </div>
  )
}

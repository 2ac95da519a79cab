import { useLayoutEffect, useMemo, useState } from 'react'
import { type Column, type ColumnChoice, columnsFor } from './columns.ts'

/** The columns that fit into `scroller`, the element around the table. Others are not rendered at all. */
export function useColumnsThatFit<T>(
  columns: readonly Column<T>[],
  scroller: HTMLElement | null,
  choice?: ColumnChoice,
): readonly Column<T>[] {
  const [rem, setRem] = useState(0)
  useLayoutEffect(() => {
    if (!scroller) return
    const pixels = Number.parseFloat(getComputedStyle(document.documentElement).fontSize)
    const measure = () => setRem(Math.floor(scroller.clientWidth / pixels))
    measure()
    const observer = new ResizeObserver(measure)
    observer.observe(scroller)
    return () => observer.disconnect()
  }, [scroller])
  return useMemo(() => columnsFor(columns, rem, choice), [columns, rem, choice])
}

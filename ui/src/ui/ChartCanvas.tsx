import { useEffect, useRef, useState } from 'react'
import uPlot from 'uplot'
import 'uplot/dist/uPlot.min.css'
import { useStore } from '../stores/create-store.ts'
import { themeStore } from '../stores/theme.ts'
import { type ChartMarker, type ChartSeries, chartOptions, readColors } from './chart-options.ts'

export type ChartProps = {
  label: string
  /** Unix seconds. */
  timestamps: readonly number[]
  series: readonly ChartSeries[]
  /** One array per series, as long as `timestamps`; null is a gap. */
  values: readonly (readonly (number | null)[])[]
  format: (value: number | null) => string
  /** Values are bytes, so the axis uses powers of two. */
  binary?: boolean
  /** Displayed seconds before the newest point, even with fewer points; all points by default. */
  span?: number
  /** End of the displayed time in Unix seconds; the newest point by default. */
  end?: number
  /** Called with the part that was selected by dragging, in Unix seconds. */
  onZoom?: (from: number, to: number) => void
  /** Fixed maximum of the scale; depends on the data by default. */
  max?: number
  height?: number
  markers?: readonly ChartMarker[] | undefined
}

const swatches = { 1: 'bg-chart-1', 2: 'bg-chart-2', 3: 'bg-chart-3', 4: 'bg-chart-4' } as const
const clock = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' })
const calendar = new Intl.DateTimeFormat('en-GB', {
  day: 'numeric',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
})
const DAY = 86_400
const NO_MARKERS: readonly ChartMarker[] = []
/** Of those at the cursor. */
const MOST_LABELS = 3

/** Changes with the theme, whether set in the UI or by the operating system. */
function useThemeKey(): string {
  const theme = useStore(themeStore)
  const [dark, setDark] = useState(() => matchMedia('(prefers-color-scheme: dark)').matches)
  useEffect(() => {
    const query = matchMedia('(prefers-color-scheme: dark)')
    const update = () => setDark(query.matches)
    query.addEventListener('change', update)
    return () => query.removeEventListener('change', update)
  }, [])
  return `${theme}-${dark}`
}

/** uPlot in the colours of the theme, with the values at the cursor (or the newest) as legend. */
export default function ChartCanvas({
  label,
  timestamps,
  series,
  values,
  format,
  binary = false,
  max,
  span,
  end,
  onZoom,
  height = 130,
  markers = NO_MARKERS,
}: ChartProps) {
  const host = useRef<HTMLDivElement>(null)
  const chart = useRef<uPlot | null>(null)
  const [cursor, setCursor] = useState<number | null>(null)
  const [pointedAt, setPointedAt] = useState(NO_MARKERS)
  const theme = useThemeKey()
  const seriesKey = JSON.stringify(series)
  const data = [timestamps as number[], ...(values as (number | null)[][])] as uPlot.AlignedData
  const newest = useRef(data)
  newest.current = data
  const zoom = useRef(onZoom)
  zoom.current = onZoom
  const marked = useRef(markers)
  marked.current = markers

  // biome-ignore lint/correctness/useExhaustiveDependencies: rebuilt for a new look or size only; data follows below
  useEffect(() => {
    const element = host.current
    if (!element) return
    const width = () => Math.max(120, element.clientWidth)
    const options = chartOptions({
      width: width(),
      height,
      series,
      colors: readColors(element),
      format,
      max,
      span,
      end,
      binary,
      markers: () => marked.current,
      onCursor(index, near) {
        setCursor(index)
        setPointedAt(near.length === 0 ? NO_MARKERS : near)
      },
      onZoom: onZoom && ((from, to) => zoom.current?.(from, to)),
    })
    const plot = new uPlot(options, newest.current, element)
    chart.current = plot
    const observer = new ResizeObserver(() => plot.setSize({ width: width(), height }))
    observer.observe(element)
    return () => {
      observer.disconnect()
      plot.destroy()
      chart.current = null
    }
  }, [theme, seriesKey, height, max, span, end])

  // biome-ignore lint/correctness/useExhaustiveDependencies: new points and markers are what this waits for
  useEffect(() => chart.current?.setData(newest.current), [timestamps, values, markers])

  const at = cursor ?? timestamps.length - 1
  const time = timestamps[at]
  const shown = (index: number) => format(values[index]?.[at] ?? null)
  return (
    <figure
      className="relative"
      aria-label={`${label}: ${series.map((one, index) => `${one.label} ${shown(index)}`).join(', ')}`}
    >
      <figcaption className="mb-1 flex flex-wrap items-baseline gap-x-4 gap-y-0.5 text-xs text-ink-2">
        {series.map((one, index) => (
          <span key={one.label} className="inline-flex items-baseline gap-1.5">
            <span aria-hidden className={`size-2 translate-y-px rounded-full ${swatches[one.color]}`} />
            {one.label}
            <span className="num font-medium text-ink">{shown(index)}</span>
          </span>
        ))}
        {cursor !== null && time !== undefined && (
          <span className="num ml-auto text-ink-3">{((span ?? 0) > DAY ? calendar : clock).format(time * 1000)}</span>
        )}
      </figcaption>
      <div ref={host} className="w-full overflow-hidden" style={{ height }} />
      {pointedAt.length > 0 && (
        <ul className="pointer-events-none absolute top-full right-0 z-10 max-w-full rounded-sm bg-raised px-2 py-1 text-xs shadow-pop">
          {pointedAt.slice(0, MOST_LABELS).map(marker => (
            <li key={`${marker.at} ${marker.label}`} className="truncate">
              <span className="num text-ink-3">{calendar.format(marker.at * 1000)}</span> {marker.label}
            </li>
          ))}
          {pointedAt.length > MOST_LABELS && <li className="text-ink-3">and {pointedAt.length - MOST_LABELS} more</li>}
        </ul>
      )}
    </figure>
  )
}

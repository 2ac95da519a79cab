import type uPlot from 'uplot'

export type ChartSeries = { label: string; color: 1 | 2 | 3 | 4; fill?: boolean }

/** An event at a time in Unix seconds, drawn as a vertical line. */
export type ChartMarker = { at: number; label: string; tone?: 'neutral' | 'warn' | 'bad'; href?: string }

type Colors = {
  line: string
  text: string
  series: (index: number) => string
  markers: Record<NonNullable<ChartMarker['tone']>, string>
}

/** The theme's colours at `element` as plain values, which the canvas needs. */
export function readColors(element: HTMLElement): Colors {
  const probe = document.createElement('span')
  probe.style.transition = 'none'
  element.append(probe)
  const read = (name: string) => {
    probe.style.color = `var(--color-${name})`
    return getComputedStyle(probe).color
  }
  const line = read('line')
  const text = read('ink-3')
  const series = [1, 2, 3, 4].map(index => read(`chart-${index}`))
  const markers = { neutral: text, warn: read('warn'), bad: read('bad') }
  probe.remove()
  return { line, text, markers, series: index => series[index - 1] ?? text }
}

/** Adds an opacity from 0 to 1 to a colour such as `rgb(1, 2, 3)`. */
export function withAlpha(color: string, alpha: number): string {
  return `color-mix(in srgb, ${color} ${Math.round(alpha * 100)}%, transparent)`
}

/** Powers of two, so that 1024 is a grid line. */
const BINARY_STEPS = Array.from({ length: 51 }, (_, power) => 2 ** power)

/** In seconds, at least a minute: the labels show hours and minutes. */
const DAY = 86_400
const TIME_STEPS = [
  ...[60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200],
  ...[1, 2, 5, 10, 15, 30, 60, 90].map(days => days * DAY),
]

const clock = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit' })
const date = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' })

/** The time, and at midnight the date. */
function timeLabel(seconds: number, step: number): string {
  const time = clock.format(seconds * 1000)
  return step >= DAY || (step >= 7200 && time === '00:00') ? date.format(seconds * 1000) : time
}

type Input = {
  width: number
  height: number
  series: readonly ChartSeries[]
  colors: Colors
  format: (value: number | null) => string
  max: number | undefined
  /** Displayed seconds before the newest point; all points by default. */
  span: number | undefined
  /** End of the displayed time; the newest point by default. */
  end: number | undefined
  /** Values are bytes. */
  binary: boolean
  markers: () => readonly ChartMarker[]
  /** With the markers that are near the cursor. */
  onCursor: (index: number | null, markers: readonly ChartMarker[]) => void
  onZoom: ((from: number, to: number) => void) | undefined
}

/** Pixels; a click is not a selection. */
const MIN_MARKED = 5

/** Pixels; a line is hard to hit. */
const NEAR = 6

function markersAtCursor(chart: uPlot, markers: readonly ChartMarker[]): ChartMarker[] {
  const { left = -1 } = chart.cursor
  return left < 0 ? [] : markers.filter(({ at }) => Math.abs(chart.valToPos(at, 'x') - left) <= NEAR)
}

function drawMarkers(chart: uPlot, markers: readonly ChartMarker[], colors: Colors): void {
  const { ctx, bbox } = chart
  const pixel = devicePixelRatio
  ctx.save()
  ctx.lineWidth = pixel
  ctx.setLineDash([3 * pixel, 3 * pixel])
  for (const { at, tone = 'neutral' } of markers) {
    const x = Math.round(chart.valToPos(at, 'x', true))
    if (!(x >= bbox.left && x <= bbox.left + bbox.width)) continue
    ctx.strokeStyle = colors.markers[tone]
    ctx.fillStyle = colors.markers[tone]
    ctx.beginPath()
    ctx.moveTo(x, bbox.top)
    ctx.lineTo(x, bbox.top + bbox.height)
    ctx.stroke()
    ctx.beginPath()
    ctx.arc(x, bbox.top, 3 * pixel, 0, 2 * Math.PI)
    ctx.fill()
  }
  ctx.restore()
}

/** uPlot's options: thin lines, few ticks, no legend. */
export function chartOptions(input: Input): uPlot.Options {
  const { colors, format, max } = input
  const font = '11px Inter, sans-serif'
  return {
    width: input.width,
    height: input.height,
    padding: [8, 14, 0, 0],
    legend: { show: false },
    cursor: { y: false, points: { size: 5 }, drag: { x: input.onZoom !== undefined, y: false, setScale: false } },
    hooks: {
      draw: [chart => drawMarkers(chart, input.markers(), colors)],
      setCursor: [chart => input.onCursor(chart.cursor.idx ?? null, markersAtCursor(chart, input.markers()))],
      setSelect: [
        chart => {
          const { left, width } = chart.select
          if (width < MIN_MARKED) return
          input.onZoom?.(chart.posToVal(left, 'x'), chart.posToVal(left + width, 'x'))
          chart.setSelect({ left: 0, width: 0, top: 0, height: 0 }, false)
        },
      ],
    },
    scales: {
      x: {
        range: (_chart, min, newest) => {
          const last = input.end ?? newest
          return [input.span === undefined ? min : last - input.span, last]
        },
      },
      y: { range: (_chart, _min, dataMax) => [0, max ?? Math.max(dataMax * 1.15, 1)] },
    },
    axes: [
      {
        stroke: colors.text,
        font,
        size: 20,
        gap: 4,
        space: 90,
        incrs: TIME_STEPS,
        grid: { show: false },
        ticks: { show: false },
        values: (_chart, splits, _axis, _space, step) => splits.map(split => timeLabel(split, step)),
      },
      {
        stroke: colors.text,
        font,
        size: 62,
        gap: 6,
        space: 34,
        grid: { stroke: colors.line, width: 1 },
        ticks: { show: false },
        ...(input.binary ? { incrs: BINARY_STEPS } : {}),
        values: (_chart, splits) => splits.map(split => format(split)),
      },
    ],
    series: [
      {},
      ...input.series.map(one => {
        const stroke = colors.series(one.color)
        return {
          label: one.label,
          stroke,
          width: 1.5,
          points: { show: false },
          ...(one.fill === false ? {} : { fill: withAlpha(stroke, 0.1) }),
        }
      }),
    ],
  }
}

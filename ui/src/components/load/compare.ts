import type { Metrics } from '../../../../mgmt/api-types.ts'
import type { ChartSpec, LoadSubject } from './load-charts.ts'

const COLORS = [1, 2, 3, 4] as const
/** The number of colours. */
export const MAX_COMPARED = COLORS.length

/** Hosts take their samples at different moments of the same five seconds. */
const GRID_SECONDS = 5
const onGrid = (time: number) => Math.round(time / GRID_SECONDS) * GRID_SECONDS

/** Metrics with one series for each host or VM, and the lines that show them. */
export function compared(spec: ChartSpec, subjects: readonly LoadSubject[], all: readonly (Metrics | undefined)[]) {
  const timestamps = [...new Set(all.flatMap(each => each?.timestamps.map(onGrid) ?? []))].toSorted((a, b) => a - b)
  const positions = new Map(timestamps.map((time, index) => [time, index]))
  const series = subjects.map(({ id }, index): [string, (number | null)[]] => {
    const metrics = all[index]
    const values = timestamps.map((): number | null => null)
    metrics?.timestamps.forEach((time, at) => {
      const parts = spec.lines.map(line => metrics.series[line.name]?.[at] ?? null).filter(value => value !== null)
      const value = spec.combine === 'max' ? Math.max(...parts) : parts.reduce((sum, part) => sum + part, 0)
      if (parts.length > 0) values[positions.get(onGrid(time)) ?? 0] = value
    })
    const sampled = new Set(metrics?.timestamps.map(onGrid))
    // A sample just outside the grid is not a gap.
    const shown = values.map((value, at) => {
      const isBetween = !sampled.has(timestamps[at] ?? 0) && values[at + 1] != null
      return isBetween ? (values[at - 1] ?? value) : value
    })
    return [id, shown]
  })
  const lines = subjects.map(({ id, name }, index) => ({
    name: id,
    label: name,
    color: COLORS[index] ?? 1,
    fill: false,
  }))
  return { metrics: { timestamps, series: Object.fromEntries(series) }, lines }
}

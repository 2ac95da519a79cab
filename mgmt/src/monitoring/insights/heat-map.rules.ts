import { Slots } from '../../core/metrics/slots.ts'
import type { HeatMapRow } from './heat-map.schema.ts'
import { average, type MetricName } from './metrics.rules.ts'

const MOST_STEPS = 60
/** Multiples of the resolution that the data has at each age, so that no step stays empty. */
const STEP_SECONDS = [10, 30, 60, 300, 600, 1800, 3600, 10_800]
const FINE_SECONDS = 3600
const ARCHIVED_STEP = 300

export interface Grid {
  start: number
  stepSeconds: number
  steps: number
}

/** Steps at round times, of which the last contains `end`. */
export function gridOf(seconds: number, end: number, now: number): Grid {
  const least = Math.max(seconds / MOST_STEPS, end - seconds < now - FINE_SECONDS - 60 ? ARCHIVED_STEP : 0)
  const stepSeconds = STEP_SECONDS.find(step => step >= least) ?? least
  const steps = Math.ceil(seconds / stepSeconds)
  return { start: (Math.ceil(end / stepSeconds) - steps) * stepSeconds, stepSeconds, steps }
}

/** Undefined without any data. */
export function rowOf(
  { id, name }: { id: string; name: string },
  { timestamps, series }: { timestamps: readonly number[]; series: { [Name in MetricName]?: (number | null)[] } },
  metric: MetricName,
  { start, stepSeconds, steps }: Grid,
): HeatMapRow | undefined {
  const slots = new Slots(steps, 1)
  timestamps.forEach((time, at) => {
    // From before a restart or migration, there are only archived averages. Each covers several steps.
    const isArchived = time % ARCHIVED_STEP === 0 && (timestamps[at + 1] ?? time) - time >= ARCHIVED_STEP
    for (let offset = 0; offset < (isArchived ? ARCHIVED_STEP : 1); offset += stepSeconds)
      slots.add(Math.floor((time + offset - start) / stepSeconds), 0, series[metric]?.[at] ?? Number.NaN)
  })
  const short = (value: number) => Number(value.toPrecision(3))
  const values = [...slots.averages()].map(value => (Number.isNaN(value) ? null : short(value)))
  const mean = average(values)
  return mean === undefined ? undefined : { id, name, average: short(mean), values }
}

export const highestRows = (rows: readonly HeatMapRow[], limit: number): HeatMapRow[] =>
  rows.toSorted((a, b) => b.average - a.average || a.name.localeCompare(b.name)).slice(0, limit)

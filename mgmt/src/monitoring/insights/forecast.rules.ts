import type { Metrics } from '../../core/api/common.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import type { PoolForecast } from './forecast.schema.ts'

/* When a pool will be full. Pure. */

const DAY = 86_400
export const HISTORY_SECONDS = 14 * DAY
/** With less, a nightly job would look like steady growth, or not be seen at all. */
const LEAST_SECONDS = DAY
const HORIZON_DAYS = 365
/** All pairs of points are compared. */
const MOST_POINTS = 100

export interface Trend {
  historySeconds: number
  growthBytesPerDay: number | null
}

/** The median of the slopes between all points (Theil–Sen), which a single import or deletion hardly changes. */
export function trendOf({ timestamps, series }: Metrics): Trend {
  const known = timestamps.flatMap((time, at) => {
    const used = series.usedBytes?.[at] ?? null
    return used === null ? [] : [{ time, used }]
  })
  // Not the time from the first point to the last: the host may have been off in between.
  const historySeconds = known.length * ((timestamps[1] ?? 0) - (timestamps[0] ?? 0))
  if (known.length < 2) return { historySeconds: 0, growthBytesPerDay: null }
  if (historySeconds < LEAST_SECONDS) return { historySeconds, growthBytesPerDay: null }
  const points = known.filter((_, at) => at % Math.ceil(known.length / MOST_POINTS) === 0)
  const slopes = points
    .flatMap((from, at) => points.slice(at + 1).map(to => (to.used - from.used) / (to.time - from.time)))
    .sort((a, b) => a - b)
  return { historySeconds, growthBytesPerDay: Math.round((slopes[Math.floor(slopes.length / 2)] ?? 0) * DAY) }
}

/** Infinity for a pool that does not grow; undefined without a trend. */
export function daysUntilFull(availableBytes: number, { growthBytesPerDay }: Trend): number | undefined {
  if (availableBytes === 0) return 0
  if (growthBytesPerDay === null) return undefined
  return growthBytesPerDay > 0 ? availableBytes / growthBytesPerDay : Number.POSITIVE_INFINITY
}

export function forecastOf({ id, name, state }: Pool, trend: Trend, nowMs: number): PoolForecast {
  const { usedBytes, availableBytes } = state
  const known = { id, name, usedBytes, availableBytes, ...trend, fullAt: null }
  const days = daysUntilFull(availableBytes, trend)
  if (state.status !== 'online') return { ...known, status: 'offline' }
  if (days === undefined) return { ...known, status: 'unknown' }
  if (days === 0) return { ...known, status: 'full' }
  if (days > HORIZON_DAYS) return { ...known, status: 'stable' }
  return { ...known, status: 'filling', fullAt: new Date(nowMs + days * DAY * 1000).toISOString() }
}

/** Each host reports the shared pools: the one that reaches a pool and has watched it longest knows best. */
export function bestForecasts(all: readonly PoolForecast[]): PoolForecast[] {
  const worth = ({ status, historySeconds }: PoolForecast) => (status === 'offline' ? -1 : historySeconds)
  return [...new Map(all.toSorted((a, b) => worth(a) - worth(b)).map(each => [each.id, each])).values()].sort((a, b) =>
    a.name.localeCompare(b.name),
  )
}

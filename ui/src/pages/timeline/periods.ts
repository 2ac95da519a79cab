import type { Option } from '../../ui/Select.tsx'

const HOUR_MS = 3_600_000
const HOURS: Readonly<Record<string, number>> = { hour: 1, day: 24, week: 7 * 24, month: 30 * 24 }
const NIGHT = { from: 18, to: 8 }

export const PERIODS: readonly Option[] = [
  { value: 'all', label: 'Any time' },
  { value: 'hour', label: 'Last hour' },
  { value: 'night', label: 'Last night' },
  { value: 'day', label: 'Last 24 hours' },
  { value: 'week', label: 'Last 7 days' },
  { value: 'month', label: 'Last 30 days' },
]

export type Bounds = { since?: string | undefined; until?: string | undefined }

/** Undefined for text that is not a time. */
export const inUtc = (time: string): string | undefined =>
  /^\d{4}-/.test(time) && !Number.isNaN(Date.parse(time)) ? new Date(time).toISOString() : undefined

/** A night lasts from 18:00 to 8:00 local time, and the last one is that which ends today. */
export function boundsOf(period: string, now: number): Bounds {
  const at = (days: number, hour: number) => {
    const date = new Date(now)
    return new Date(date.getFullYear(), date.getMonth(), date.getDate() + days, hour).toISOString()
  }
  if (period === 'night') return { since: at(-1, NIGHT.from), until: at(0, NIGHT.to) }
  return Object.hasOwn(HOURS, period) ? { since: new Date(now - (HOURS[period] ?? 0) * HOUR_MS).toISOString() } : {}
}

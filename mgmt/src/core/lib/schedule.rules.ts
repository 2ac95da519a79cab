import { type Schedule, WEEKDAYS } from './schedule.schema.ts'

/** When a schedule is due. Pure; all times are milliseconds since 1970. */

const HOUR = 3_600_000
const DAY = 24 * HOUR

/** By time zone. Creating one takes far longer than using it. */
const formats = new Map<string, Intl.DateTimeFormat>()

/** The local time in this zone, as if it were UTC. */
function shownAt(moment: number, timeZone: string): number {
  const format =
    formats.get(timeZone.toLowerCase()) ??
    new Intl.DateTimeFormat('en', {
      timeZone,
      hourCycle: 'h23',
      year: 'numeric',
      month: 'numeric',
      day: 'numeric',
      hour: 'numeric',
      minute: 'numeric',
      second: 'numeric',
    })
  formats.set(timeZone.toLowerCase(), format)
  const parts = Object.fromEntries(format.formatToParts(moment).map(({ type, value }) => [type, Number(value)]))
  const { year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0 } = parts
  return Date.UTC(year, month - 1, day, hour, minute, second)
}

/**
 * The moment of a local time in this zone. A time skipped by daylight saving becomes an hour later; a repeated one
 * resolves to the first.
 */
function momentOf(shown: number, timeZone: string): number {
  const withOffsetAt = (moment: number) => shown - (shownAt(moment, timeZone) - moment)
  const [before, after] = [withOffsetAt(shown - DAY), withOffsetAt(shown + DAY)]
  if (before === after) return before
  return [before, after].find(moment => shownAt(moment, timeZone) === shown) ?? before
}

/** The last time up to `now` at which it was due, or `-Infinity`, and the next one, or `Infinity`. */
export function dueAround(schedule: Schedule, now: number): { last: number; next: number } {
  const { every, date, time, weekdays, timeZone } = schedule
  const [hours = 0, minutes = 0] = time.split(':').map(Number)
  const at = (day: number) => momentOf(day + hours * HOUR + minutes * 60_000, timeZone)
  if (every === 'once') {
    const moment = date === undefined ? Number.POSITIVE_INFINITY : at(Date.parse(date))
    return moment <= now
      ? { last: moment, next: Number.POSITIVE_INFINITY }
      : { last: Number.NEGATIVE_INFINITY, next: moment }
  }
  if (every === 'hour') {
    // Some zones differ by half an hour.
    const second = Math.floor(now / 1000) * 1000
    const last = second - ((shownAt(second, timeZone) + HOUR - minutes * 60_000) % HOUR)
    return { last, next: last + HOUR }
  }
  const today = Math.floor(shownAt(now, timeZone) / DAY) * DAY
  const moments = Array.from({ length: 17 }, (_, index) => today + (index - 8) * DAY)
    .filter(day => every === 'day' || weekdays.some(each => WEEKDAYS[new Date(day).getUTCDay()] === each))
    .map(at)
  return {
    last: Math.max(...moments.filter(each => each <= now)),
    next: Math.min(...moments.filter(each => each > now)),
  }
}

/**
 * Whether it is due now: it became due after `doneAt`, the last time that it ran or the schedule changed. A run missed
 * by more than `lateMs` is skipped. A `doneAt` in the future means that the clock was ahead: store `now`.
 */
export function isDue(
  schedule: Schedule,
  { doneAt, now, lateMs = Number.POSITIVE_INFINITY }: { doneAt: number; now: number; lateMs?: number },
): boolean {
  const { last } = dueAround(schedule, now)
  return doneAt <= now && last > doneAt && now - last <= lateMs
}

import type { Logger } from 'pino'
import type { Metrics } from '../api/common.schema.ts'
import { isDamage, setAside } from '../store/damage.ts'
import { type Migration, openDatabase, type SqlDatabase } from '../store/database.ts'
import { fromBytes, Slots, toBytes } from './slots.ts'

/** Migrations of `metrics.db`. Append only. */
export const METRICS_MIGRATIONS: readonly Migration[] = [
  `
      CREATE TABLE load (
        subject TEXT NOT NULL, span INTEGER NOT NULL, start INTEGER NOT NULL, averages BLOB NOT NULL,
        PRIMARY KEY (subject, span, start)
      ) WITHOUT ROWID;
    `,
]

const HOUR = 3600
const DAY = 86_400
/** The resolutions of older data. */
const HALF_DAY = 43_200
/** The values in each row, whatever time it spans: small rows, because SQLite stores larger ones in separate pages. */
const SLOTS = 12
const KEEP_HOURS = 30 * DAY
const KEEP_DAYS = 366 * DAY
/** The data for a chart. */
const MAX_POINTS = 750

/** Averages over `span` seconds from `start` on, as they are stored: one series after the other. */
export interface StoredLoad {
  span: number
  start: number
  averages: Uint8Array
}

export interface MetricsArchive {
  /** `time` in Unix seconds. `values` in the order of the subject's series, NaN for unknown ones. */
  add(subject: string, time: number, values: ArrayLike<number>): void
  /** The values from `from` until before `to`, in Unix seconds, with null for gaps. Series without a name are skipped. */
  read(subject: string, series: readonly (string | undefined)[], from: number, to: number): Metrics
  forget(subject: string): void
  /** Everything that is known about a subject, for another host. */
  rows(subject: string): StoredLoad[]
  /** Adds the first `series` series of another host's rows, where this host has no values. Throws when that fails. */
  merge(subject: string, series: number, rows: readonly StoredLoad[]): void
  close(): void
}

/** `averages`, with the values of `others` where it has none. */
const completed = (averages: Float32Array, others: Float32Array): Float32Array =>
  Float32Array.from({ length: Math.max(averages.length, others.length) }, (_, at) => {
    const value = averages[at] ?? Number.NaN
    return Number.isNaN(value) ? (others[at] ?? value) : value
  })

/**
 * The load of hosts and VMs for a year: averages of 5 minutes for 30 days, then of an hour. Written once an hour,
 * because the system disk may be a flash drive; a power failure loses the newest values. The file can be deleted at any
 * time, and a damaged one is replaced.
 */
export function openMetricsArchive(path: string, log: Logger, trustedNow = () => Date.now()): MetricsArchive {
  const db = openOrReplace(path, log)
  // The last hours may be lost, the rest stays intact.
  db.pragma('synchronous = NORMAL')
  const upsert = db.prepare('INSERT OR REPLACE INTO load (subject, span, start, averages) VALUES (?, ?, ?, ?)')
  const select = db.prepare<[string, number, number, number], StoredLoad>(
    'SELECT span, start, averages FROM load WHERE subject = ? AND span = ? AND start > ? AND start < ? ORDER BY start',
  )
  const remove = db.prepare('DELETE FROM load WHERE subject = ? AND span = ? AND start < ?')
  const removeAll = db.prepare('DELETE FROM load WHERE subject = ?')
  // Goes from subject to subject in the index, instead of reading all rows.
  const subjects = db.prepare<[], { subject: string | null }>(`
    WITH RECURSIVE each (subject) AS (
      SELECT min(subject) FROM load
      UNION ALL
      SELECT (SELECT min(subject) FROM load WHERE subject > each.subject) FROM each WHERE each.subject IS NOT NULL
    ) SELECT subject FROM each`)
  /** The hour that is not written yet. */
  let hour = Number.NaN
  let pending = new Map<string, Slots>()

  /** `series` has the place in the row for each series of `to`. */
  const addRow = (to: Slots, series: readonly number[], row: StoredLoad, from: number, step: number) => {
    const values = fromBytes(row.averages)
    for (let at = 0; at < SLOTS; at++) {
      const slot = Math.floor((row.start + (at * row.span) / SLOTS - from) / step)
      for (let index = 0; index < series.length; index++)
        to.add(slot, index, values[(series[index] ?? 0) * SLOTS + at] ?? Number.NaN)
    }
  }

  /** Downsamples data older than 30 days, and removes data older than a year. */
  const age = (subject: string, now: number) => {
    const limit = Math.floor((now - KEEP_HOURS) / DAY) * DAY
    const halves = Map.groupBy(select.all(subject, HOUR, 0, limit), ({ start }) => start - (start % HALF_DAY))
    for (const [start, rows] of halves) {
      // Another host may have downsampled its part of this half day.
      const all = [...rows, ...select.all(subject, HALF_DAY, start - 1, start + 1)]
      const length = Math.max(...all.map(row => fromBytes(row.averages).length / SLOTS))
      const [slots, series] = [new Slots(SLOTS, length), Array.from({ length }, (_, index) => index)]
      for (const row of all) addRow(slots, series, row, start, HALF_DAY / SLOTS)
      upsert.run(subject, HALF_DAY, start, toBytes(slots.averages()))
    }
    remove.run(subject, HOUR, limit)
    remove.run(subject, HALF_DAY, now - KEEP_DAYS)
  }

  const write = db.transaction((start: number, rows: typeof pending) => {
    for (const [subject, slots] of rows) {
      // Values for the same hour from before the service restarted.
      const [before] = select.all(subject, HOUR, start - 1, start + 1)
      const known = before === undefined ? new Float32Array() : fromBytes(before.averages)
      upsert.run(subject, HOUR, start, toBytes(completed(slots.averages(), known)))
    }
    // Each subject once a day, at different times.
    const turn = (start / HOUR) % 24
    // The clock may have been years ahead until it was set.
    const now = Math.min(start, trustedNow() / 1000)
    for (const { subject } of subjects.all()) {
      if (subject !== null && Number.parseInt(subject.slice(-4), 16) % 24 === turn) age(subject, now)
    }
  })

  const merge = db.transaction((subject: string, rows: readonly StoredLoad[]) => {
    for (const { span, start, averages } of rows) {
      const [existing] = select.all(subject, span, start - 1, start + 1)
      const known = existing === undefined ? new Float32Array() : fromBytes(existing.averages)
      upsert.run(subject, span, start, toBytes(completed(known, fromBytes(averages))))
    }
  })

  let failure = ''
  /** The service continues without metrics. A damaged file is replaced at the next start. */
  const failed = (error: unknown) => {
    // Charts ask every few seconds.
    if (String(error) !== failure) log.warn({ err: error }, 'metrics could not be read or written')
    failure = String(error)
    if (isDamage(error)) setAside(path)
  }
  const rowsOf = (subject: string, from: number, to: number): StoredLoad[] => {
    try {
      return [HALF_DAY, HOUR].flatMap(span => select.all(subject, span, from - span, to))
    } catch (error) {
      failed(error)
      return []
    }
  }

  /** What is not written yet. */
  const unwritten = (subject: string): StoredLoad[] => {
    const slots = pending.get(subject)
    return slots === undefined ? [] : [{ span: HOUR, start: hour * HOUR, averages: toBytes(slots.averages()) }]
  }

  const flush = () => {
    const rows = pending
    pending = new Map()
    if (rows.size === 0) return
    try {
      write(hour * HOUR, rows)
    } catch (error) {
      failed(error)
    }
  }

  return {
    add(subject, time, values) {
      const now = Math.floor(time / HOUR)
      if (now !== hour) flush()
      hour = now
      const slots = pending.get(subject) ?? new Slots(SLOTS, values.length)
      pending.set(subject, slots)
      const slot = Math.floor(((time % HOUR) * SLOTS) / HOUR)
      for (let series = 0; series < values.length; series++) slots.add(slot, series, values[series] as number)
    },

    read(subject, series, from, to) {
      const finest = (from < Date.now() / 1000 - KEEP_HOURS ? HALF_DAY : HOUR) / SLOTS
      const step = Math.max(1, Math.ceil((to - from) / MAX_POINTS / finest)) * finest
      const begin = Math.floor(from / step) * step
      const places = series.flatMap((name, index) => (name === undefined ? [] : [index]))
      const slots = new Slots(Math.max(0, Math.ceil((to - begin) / step)), places.length)
      for (const row of [...rowsOf(subject, begin, to), ...unwritten(subject)]) addRow(slots, places, row, begin, step)
      const averages = slots.averages()
      const valueAt = (index: number, slot: number) => {
        const value = averages[index * slots.count + slot] ?? Number.NaN
        return Number.isNaN(value) ? null : value
      }
      const isKnown = (slot: number) => places.some((_, index) => valueAt(index, slot) !== null)
      const all = [...Array(slots.count).keys()]
      // No values before the first one; a later gap is a gap in the chart too.
      const shown = all.slice(Math.max(0, all.findIndex(isKnown)), all.findLastIndex(isKnown) + 1)
      const columns = places.map((place, index) => [series[place], shown.map(slot => valueAt(index, slot))])
      return { timestamps: shown.map(slot => begin + slot * step), series: Object.fromEntries(columns) }
    },

    forget(subject) {
      pending.delete(subject)
      try {
        removeAll.run(subject)
      } catch (error) {
        failed(error)
      }
    },

    rows: subject => [...rowsOf(subject, 0, Number.MAX_SAFE_INTEGER), ...unwritten(subject)],

    merge(subject, series, rows) {
      const now = Date.now() / 1000
      const isWanted = ({ span, start }: StoredLoad) =>
        [HOUR, HALF_DAY].includes(span) && start % span === 0 && start > now - KEEP_DAYS && start <= now
      const length = series * SLOTS * Float32Array.BYTES_PER_ELEMENT
      const shortened = ({ averages, ...row }: StoredLoad) => ({ ...row, averages: averages.subarray(0, length) })
      merge(subject, rows.filter(isWanted).map(shortened))
    },

    close() {
      flush()
      db.close()
    },
  }
}

function openOrReplace(path: string, log: Logger): SqlDatabase {
  try {
    return openDatabase(path, METRICS_MIGRATIONS)
  } catch (error) {
    if (!isDamage(error)) return openInMemory(error, log)
    log.warn({ err: error }, 'the metrics file is damaged; starting a new one')
  }
  try {
    setAside(path)
    return openDatabase(path, METRICS_MIGRATIONS)
  } catch (error) {
    return openInMemory(error, log)
  }
}

/** The disk may be full, which must not keep the service from starting. */
function openInMemory(error: unknown, log: Logger): SqlDatabase {
  log.error({ err: error }, 'the metrics file cannot be opened: metrics are kept in memory only')
  return openDatabase(':memory:', METRICS_MIGRATIONS)
}

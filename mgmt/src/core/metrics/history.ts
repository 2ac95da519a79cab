import type { Metrics } from '../api/common.schema.ts'
import type { MetricsArchive } from './archive.ts'
import { recordedSeries, withLatency } from './latency.rules.ts'

export const FINE_SECONDS = 5
const WINDOW = 3600
const CAPACITY = WINDOW / FINE_SECONDS
/** Of the finest averages in the archive. */
const SLOT_SECONDS = 300
const SLICE = 250

/** One value per series; NaN for a gap. */
export type Point<Series extends string> = Record<Series, number>

/**
 * The load of hosts or VMs: every five seconds for the last hour, in memory (about 30 KiB each), and averages for a
 * year in the archive. One shared ring buffer holds the timestamps, and one per subject and series holds the values.
 */
export class History<Series extends string> {
  readonly #series: readonly Series[]
  readonly #archive: MetricsArchive
  readonly #times = new Float64Array(CAPACITY)
  readonly #columns = new Map<string, Float32Array>()
  /** The time of the first point in memory, by subject. */
  readonly #since = new Map<string, number>()
  /** The point that is being written. It is reused, because thousands are written every few seconds. */
  readonly #values: Float64Array
  #next = 0
  #length = 0

  constructor(series: readonly Series[], archive: MetricsArchive) {
    this.#series = series
    this.#archive = archive
    this.#values = new Float64Array(series.length)
  }

  /** `time` in Unix seconds, increasing. Those that are not in `points` get a gap. */
  add(time: number, points: ReadonlyMap<string, Point<Series>>): void {
    for (const _ of this.adding(time, points));
  }

  /** The same in slices, after each of which it yields. Readers see the points when it has ended. */
  *adding(time: number, points: ReadonlyMap<string, Point<Series>>): Generator<void> {
    this.#length = Math.min(this.#length, CAPACITY - 1)
    this.#times[this.#next] = time
    let count = 0
    for (const id of new Set([...this.#columns.keys(), ...points.keys()])) {
      this.#write(id, time, points.get(id))
      if (++count % SLICE === 0) yield
    }
    this.#next = (this.#next + 1) % CAPACITY
    this.#length = Math.min(this.#length + 1, CAPACITY)
  }

  /** The `seconds` before `end`, in Unix seconds, which is now by default. With `only`, other series may be left out. */
  read(id: string, seconds: number, end?: number, only?: readonly string[]): Metrics {
    const wanted = only === undefined ? this.#series : recordedSeries(only)
    const series = this.#series.map(name => (wanted.includes(name) ? name : undefined))
    const now = Date.now() / 1000
    const from = (end ?? now) - seconds
    if (from < now - WINDOW - FINE_SECONDS) {
      return withLatency(this.#archive.read(id, series, from, end ?? now))
    }
    const to = end ?? Number.POSITIVE_INFINITY
    const oldest = this.#length === 0 ? now : (this.#times[this.#positionOf(this.#length)] ?? now)
    const first = Math.max(oldest, this.#since.get(id) ?? now)
    if (first <= from + 2 * FINE_SECONDS) return withLatency(this.#readFine(id, series, from, to))
    // The service was restarted, or the VM came from another host: the stored values are less precise.
    const until = Math.min(first - (first % SLOT_SECONDS), end ?? first)
    const before = this.#archive.read(id, series, from, until)
    const isKnown = before.timestamps.length > 0
    return withLatency(joined(before, this.#readFine(id, series, isKnown ? first : from, to)))
  }

  forget(id: string): void {
    this.release(id)
    this.#archive.forget(id)
  }

  /** Drops what is only in memory. */
  release(id: string): void {
    this.#columns.delete(id)
    this.#since.delete(id)
  }

  #write(id: string, time: number, point: Point<Series> | undefined): void {
    if (point !== undefined && !this.#columns.has(id)) {
      this.#columns.set(id, new Float32Array(CAPACITY * this.#series.length).fill(Number.NaN))
      this.#since.set(id, time)
    }
    const columns = this.#columns.get(id)
    if (columns === undefined) return
    const values = this.#values
    for (let index = 0; index < values.length; index++) {
      values[index] = point?.[this.#series[index] as Series] ?? Number.NaN
      columns[index * CAPACITY + this.#next] = values[index] as number
    }
    if (point !== undefined) this.#archive.add(id, time, values)
  }

  #positionOf(back: number): number {
    return (this.#next - back + CAPACITY) % CAPACITY
  }

  #readFine(id: string, names: readonly (Series | undefined)[], from: number, to: number): Metrics {
    const columns = this.#columns.get(id)
    const positions: number[] = []
    for (let back = 1; back <= this.#length && columns !== undefined; back++) {
      const position = this.#positionOf(back)
      const time = this.#times[position] ?? 0
      if (time < from) break
      if (time <= to) positions.push(position)
    }
    positions.reverse()
    const series = names.flatMap((name, index) => {
      if (name === undefined) return []
      const values = positions.map(position => columns?.[index * CAPACITY + position] ?? Number.NaN)
      return [[name, values.map(value => (Number.isNaN(value) ? null : value))]]
    })
    return { timestamps: positions.map(position => this.#times[position] ?? 0), series: Object.fromEntries(series) }
  }
}

function joined(before: Metrics, after: Metrics): Metrics {
  const first = after.timestamps[0] ?? Number.POSITIVE_INFINITY
  const kept = before.timestamps.filter(time => time < first).length
  const series = Object.entries(after.series).map(([name, values]) => {
    return [name, [...(before.series[name] ?? []).slice(0, kept), ...values]]
  })
  return { timestamps: [...before.timestamps.slice(0, kept), ...after.timestamps], series: Object.fromEntries(series) }
}

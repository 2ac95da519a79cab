import type { Metrics } from '../api/common.schema.ts'

/** Disk activity as it is recorded: rates can be averaged over any time, unlike latencies. */
export const DISK_SERIES = [
  'diskReadBytesPerSecond',
  'diskWriteBytesPerSecond',
  'diskReadOpsPerSecond',
  'diskWriteOpsPerSecond',
  'diskReadWaitMsPerSecond',
  'diskWriteWaitMsPerSecond',
] as const

const LATENCIES = [
  ['diskReadLatencyMs', 'diskReadWaitMsPerSecond', 'diskReadOpsPerSecond'],
  ['diskWriteLatencyMs', 'diskWriteWaitMsPerSecond', 'diskWriteOpsPerSecond'],
] as const

const WAITED: ReadonlySet<string> = new Set(LATENCIES.map(([, waited]) => waited))

type Latency = (typeof LATENCIES)[number]
export type ShownSeries<Series extends string> = Series extends Latency[1] ? Latency[0] : Series

/** The names that `withLatency` returns for these series. */
export const shownSeries = <Series extends string>(series: readonly Series[]) =>
  series.map(name => LATENCIES.find(([, waited]) => waited === name)?.[0] ?? name) as ShownSeries<Series>[]

/** The recorded series from which `withLatency` returns these. */
export const recordedSeries = (shown: readonly string[]): string[] =>
  shown.flatMap(name => LATENCIES.find(([latency]) => latency === name)?.slice(1) ?? name)

/** Replaces the waiting time by the average latency of an operation; 0 if there was none. */
export function withLatency({ timestamps, series }: Metrics): Metrics {
  const latencies = LATENCIES.map(([latency, waited, operations]) => {
    const latencyAt = (wait: number | null, at: number): number | null => {
      const count = series[operations]?.[at] ?? null
      if (wait === null || count === null) return null
      return count === 0 ? 0 : wait / count
    }
    return [latency, (series[waited] ?? []).map(latencyAt)] as const
  })
  const others = Object.entries(series).filter(([name]) => !WAITED.has(name))
  return { timestamps, series: Object.fromEntries([...others, ...latencies]) }
}

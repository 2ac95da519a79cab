import { type ShownSeries, shownSeries } from '../../core/metrics/latency.rules.ts'
import { HOST_SERIES, POOL_SERIES, VM_SERIES } from '../../core/metrics/series.rules.ts'

/* The one list of metrics, for alert rules and heat maps. The UI uses it too. Pure. */

const [MIB, GIB] = [1024 ** 2, 1024 ** 3]

/** Rules compare the memory of hosts and VMs in the same unit. */
const recorded = <Series extends string>(series: readonly Series[]) =>
  shownSeries(series).filter((name): name is Exclude<ShownSeries<Series>, 'memoryUsedMiB'> => name !== 'memoryUsedMiB')

/** They require level 5. */
export const OF_AGENTS = ['fileSystemPercent', 'clockOffsetSeconds', 'agentRespondingPercent'] as const

/** Every series that is recorded, and what is derived from them. */
export const METRICS_OF = {
  hosts: [...recorded(HOST_SERIES), 'memoryPercent'],
  vms: [...recorded(VM_SERIES), 'memoryPercent', 'memoryUsedBytes', 'pressurePercent', ...OF_AGENTS],
  pools: [...recorded(POOL_SERIES), 'usedPercent', 'freeBytes', 'provisionedPercent', 'untilFullDays'],
} as const
export type MetricTarget = keyof typeof METRICS_OF
export type MetricName = (typeof METRICS_OF)[MetricTarget][number]

interface MetricInfo {
  label: string
  /** In the UI and in messages. */
  unit: string
  /** Base units of the API per `unit`. */
  factor: number
}
const metric = (label: string, unit: string, factor = 1): MetricInfo => ({ label, unit, factor })

/** The compiler asks for a line here when a series is added. */
export const METRICS: Record<MetricName, MetricInfo> = {
  cpuPercent: metric('CPU usage', '%'),
  cpuWaitPercent: metric('CPU wait', '%'),
  memoryPercent: metric('Memory usage', '%'),
  memoryUsedBytes: metric('Used memory', 'GiB', GIB),
  memoryWaitPercent: metric('Memory wait', '%'),
  swapInBytesPerSecond: metric('Guest swap-in rate', 'MiB/s', MIB),
  diskReadBytesPerSecond: metric('Disk read rate', 'MiB/s', MIB),
  diskWriteBytesPerSecond: metric('Disk write rate', 'MiB/s', MIB),
  diskReadOpsPerSecond: metric('Disk read operations', 'IOPS'),
  diskWriteOpsPerSecond: metric('Disk write operations', 'IOPS'),
  diskReadLatencyMs: metric('Disk read latency', 'ms'),
  diskWriteLatencyMs: metric('Disk write latency', 'ms'),
  diskWaitPercent: metric('Disk wait', '%'),
  netRxBytesPerSecond: metric('Network receive rate', 'MiB/s', MIB),
  netTxBytesPerSecond: metric('Network transmit rate', 'MiB/s', MIB),
  pressurePercent: metric('Pressure', '%'),
  fileSystemPercent: metric('Fullest file system', '%'),
  clockOffsetSeconds: metric('Clock offset', 's'),
  agentRespondingPercent: metric('Guest agent responding', '%'),
  usedPercent: metric('Used space', '%'),
  usedBytes: metric('Used space in GiB', 'GiB', GIB),
  freeBytes: metric('Free space', 'GiB', GIB),
  provisionedPercent: metric('Provisioned space', '%'),
  untilFullDays: metric('Time until full', 'days'),
}
export const METRIC_NAMES = Object.keys(METRICS) as MetricName[]

/** In the order in which they are offered. */
export const metricsOf = (target: MetricTarget): MetricName[] =>
  METRIC_NAMES.filter(name => METRICS_OF[target].some(each => each === name))

/** Those of which there is a history. */
export const chartedMetrics = (target: 'hosts' | 'vms'): MetricName[] =>
  metricsOf(target).filter(name => ![...OF_AGENTS, 'pressurePercent'].includes(name))

export function formatMetric(name: MetricName, value: number): string {
  const { unit, factor } = METRICS[name]
  return `${Number((value / factor).toFixed(2))} ${unit}`
}

/** The series of a VM from which `namedSeries` returns these. */
export const vmSeriesOf = (metrics: readonly MetricName[]): string[] =>
  metrics.map(name => (name === 'memoryPercent' || name === 'memoryUsedBytes' ? 'memoryUsedMiB' : name))

/** The series of a host or VM under the names of this list. */
export function namedSeries(
  { memoryUsedMiB, ...series }: Record<string, (number | null)[]>,
  memoryBytes: number,
): { [Name in MetricName]?: (number | null)[] } {
  const used = memoryUsedMiB?.map(value => value && value * MIB) ?? series.memoryUsedBytes ?? []
  return { ...series, memoryUsedBytes: used, memoryPercent: used.map(value => value && (100 * value) / memoryBytes) }
}

/** Of the known values. */
export function average(series: readonly (number | null)[]): number | undefined {
  const values = series.filter(value => value !== null)
  return values.length === 0 ? undefined : values.reduce((sum, value) => sum + value, 0) / values.length
}

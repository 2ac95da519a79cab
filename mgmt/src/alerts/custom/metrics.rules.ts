/** The metrics that alert rules can watch. The UI uses this table too. Pure. */

export interface MetricInfo {
  label: string
  /** In the UI and in messages. */
  unit: string
  /** Base units of the API per `unit`. */
  factor: number
  targets: readonly ('hosts' | 'vms' | 'pools')[]
}

const [MIB, GIB] = [1024 ** 2, 1024 ** 3]
const load = (label: string, unit: string, factor = 1): MetricInfo => ({
  label,
  unit,
  factor,
  targets: ['hosts', 'vms'],
})
const space = (label: string, unit: string, factor = 1): MetricInfo => ({ label, unit, factor, targets: ['pools'] })

export const METRICS = {
  cpuPercent: load('CPU usage', '%'),
  memoryPercent: load('Memory usage', '%'),
  memoryUsedBytes: load('Used memory', 'GiB', GIB),
  diskReadBytesPerSecond: load('Disk read rate', 'MiB/s', MIB),
  diskWriteBytesPerSecond: load('Disk write rate', 'MiB/s', MIB),
  diskReadOpsPerSecond: load('Disk read operations', 'IOPS'),
  diskWriteOpsPerSecond: load('Disk write operations', 'IOPS'),
  diskReadLatencyMs: load('Disk read latency', 'ms'),
  diskWriteLatencyMs: load('Disk write latency', 'ms'),
  netRxBytesPerSecond: load('Network receive rate', 'MiB/s', MIB),
  netTxBytesPerSecond: load('Network transmit rate', 'MiB/s', MIB),
  usedPercent: space('Used space', '%'),
  freeBytes: space('Free space', 'GiB', GIB),
  provisionedPercent: space('Provisioned space', '%'),
}
export type MetricName = keyof typeof METRICS
export const METRIC_NAMES = Object.keys(METRICS) as MetricName[]

export function formatMetric(metric: MetricName, value: number): string {
  const { unit, factor } = METRICS[metric]
  return `${Number((value / factor).toFixed(2))} ${unit}`
}

/** "CPU usage above 90 % for 5 minutes" */
export function describeCondition(rule: {
  metric: MetricName
  comparison: string
  threshold: number
  minutes: number
}): string {
  const { metric, comparison, threshold, minutes } = rule
  const duration = minutes === 0 ? '' : ` for ${minutes} minute${minutes === 1 ? '' : 's'}`
  return `${METRICS[metric].label} ${comparison} ${formatMetric(metric, threshold)}${duration}`
}

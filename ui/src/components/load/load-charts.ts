import type { MetricChartProps } from '../MetricChart.tsx'

/** The hosts or VMs whose load is shown. */
export type LoadSubject = { kind: 'hosts' | 'vms'; id: string; name: string }

export type LoadChart = (typeof ALL_CHARTS)[number]
export const ALL_CHARTS = ['cpu', 'memory', 'waiting', 'latency', 'disk', 'operations', 'network'] as const

export type ChartSpec = Pick<MetricChartProps, 'label' | 'unit' | 'lines'> & {
  /** How the lines are combined when several hosts or VMs are compared. */
  combine: 'sum' | 'max'
}

const readWrite = (read: string, write: string, labels: readonly [string, string] = ['Read', 'Write']) =>
  [
    { name: read, label: labels[0], color: 2 },
    { name: write, label: labels[1], color: 3 },
  ] as const

const COMMON: Record<Exclude<LoadChart, 'memory'>, ChartSpec> = {
  cpu: {
    label: 'CPU',
    unit: 'percent',
    lines: [{ name: 'cpuPercent', label: 'Load', color: 1 }],
    combine: 'sum',
  },
  waiting: {
    label: 'Time spent waiting',
    unit: 'percent',
    lines: [
      { name: 'cpuWaitPercent', label: 'CPU', color: 1, fill: false },
      { name: 'memoryWaitPercent', label: 'Memory', color: 4, fill: false },
      { name: 'diskWaitPercent', label: 'Disk', color: 3, fill: false },
    ],
    combine: 'max',
  },
  disk: {
    label: 'Disk throughput',
    unit: 'rate',
    lines: readWrite('diskReadBytesPerSecond', 'diskWriteBytesPerSecond'),
    combine: 'sum',
  },
  operations: {
    label: 'Disk operations',
    unit: 'operations',
    lines: readWrite('diskReadOpsPerSecond', 'diskWriteOpsPerSecond'),
    combine: 'sum',
  },
  latency: {
    label: 'Disk latency',
    unit: 'milliseconds',
    lines: readWrite('diskReadLatencyMs', 'diskWriteLatencyMs'),
    combine: 'max',
  },
  network: {
    label: 'Network throughput',
    unit: 'rate',
    lines: readWrite('netRxBytesPerSecond', 'netTxBytesPerSecond', ['In', 'Out']),
    combine: 'sum',
  },
}

export function chartOf(chart: LoadChart, kind: LoadSubject['kind']): ChartSpec {
  if (chart !== 'memory') return COMMON[chart]
  const [name, unit] =
    kind === 'hosts' ? (['memoryUsedBytes', 'bytes'] as const) : (['memoryUsedMiB', 'mebibytes'] as const)
  return { label: 'Memory', unit, lines: [{ name, label: 'Used', color: 4 }], combine: 'sum' }
}

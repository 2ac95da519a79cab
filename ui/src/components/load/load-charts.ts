import type { MetricChartProps } from '../MetricChart.tsx'

/** The hosts or VMs whose load is shown. */
export type LoadSubject = { kind: 'hosts' | 'vms'; id: string; name: string }

export type LoadChart = 'cpu' | 'memory' | 'disk' | 'operations' | 'latency' | 'network'
export const ALL_CHARTS: readonly LoadChart[] = ['cpu', 'memory', 'disk', 'operations', 'latency', 'network']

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

import type { Metrics } from '../../../mgmt/api-types.ts'
import { Chart } from '../ui/Chart.tsx'
import type { ChartMarker, ChartSeries } from '../ui/chart-options.ts'
import {
  formatBytes,
  formatMiB,
  formatMilliseconds,
  formatOperations,
  formatPercent,
  formatRate,
} from '../util/units.ts'

export type MetricLine = { name: string; label: string; color: ChartSeries['color']; fill?: boolean }

export type MetricChartProps = {
  metrics: Metrics
  label: string
  unit: 'percent' | 'bytes' | 'mebibytes' | 'rate' | 'operations' | 'milliseconds'
  lines: readonly MetricLine[]
  max?: number
  /** Displayed time span in seconds, even with fewer points. */
  span?: number
  /** End of the span in Unix seconds; the newest point by default. */
  end?: number | undefined
  /** Called with the selected part. */
  onZoom?: (from: number, to: number) => void
  height?: number
  markers?: readonly ChartMarker[] | undefined
}

const FORMATS = {
  percent: formatPercent,
  bytes: formatBytes,
  mebibytes: formatMiB,
  rate: formatRate,
  operations: formatOperations,
  milliseconds: formatMilliseconds,
}
const BINARY: readonly MetricChartProps['unit'][] = ['bytes', 'mebibytes', 'rate']
const NO_VALUES: readonly (number | null)[] = []

/** A chart with some series of a metrics response. */
export function MetricChart(props: MetricChartProps) {
  const { metrics, label, unit, lines, max, span, end, onZoom, height, markers } = props
  if (metrics.timestamps.length < 2) {
    const text = end === undefined ? 'Collecting data…' : 'No data for this period.'
    return <p className="py-12 text-center text-ink-3">{text}</p>
  }
  return (
    <Chart
      label={label}
      timestamps={metrics.timestamps}
      series={lines.map(({ name: _, ...line }) => line)}
      values={lines.map(line => metrics.series[line.name] ?? NO_VALUES)}
      format={FORMATS[unit]}
      markers={markers}
      binary={BINARY.includes(unit)}
      {...(max === undefined ? {} : { max })}
      {...(span === undefined ? {} : { span })}
      {...(end === undefined ? {} : { end })}
      {...(onZoom === undefined ? {} : { onZoom })}
      {...(height === undefined ? {} : { height })}
    />
  )
}

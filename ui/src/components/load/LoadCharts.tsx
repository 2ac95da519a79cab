import { useQueries } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import { Card } from '../../ui/Card.tsx'
import type { ChartMarker } from '../../ui/chart-options.ts'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { MetricChart } from '../MetricChart.tsx'
import { compared } from './compare.ts'
import { chartOf, type LoadChart, type LoadSubject } from './load-charts.ts'
import type { TimeRange } from './time-range.ts'

type Props = {
  /** The host or VM of the page, followed by those it is compared with. */
  subjects: readonly [LoadSubject, ...LoadSubject[]]
  range: TimeRange
  which: readonly LoadChart[]
  /** Memory of the first one, in the unit of its series. */
  memory: number
  onZoom?: (from: number, to: number) => void
  markers?: readonly ChartMarker[] | undefined
}

/** The load of a host or VM, or of several, over time. */
export function LoadCharts({ subjects, range, which, memory, onZoom, markers }: Props) {
  const all = useQueries({ queries: subjects.map(({ kind, id }) => queries.metrics(kind, id, range)) })
  const [first, ...others] = subjects
  const own = all[0]?.data
  return which.map(chart => {
    const spec = chartOf(chart, first.kind)
    const isCompared = others.length > 0
    const shown = isCompared
      ? compared(
          spec,
          subjects,
          all.map(query => query.data),
        )
      : { metrics: own, lines: spec.lines }
    const max = chart === 'cpu' ? 100 : chart === 'memory' && !isCompared ? memory : undefined
    return (
      <Card key={chart} title={spec.label}>
        {own && shown.metrics ? (
          <MetricChart
            metrics={shown.metrics}
            lines={shown.lines}
            label={spec.label}
            unit={spec.unit}
            span={range.seconds}
            end={range.end}
            markers={markers}
            {...(max === undefined ? {} : { max })}
            {...(onZoom === undefined ? {} : { onZoom })}
          />
        ) : (
          <Skeleton className="h-38 w-full" />
        )}
      </Card>
    )
  })
}

import { useQuery } from '@tanstack/react-query'
import { chartedMetrics, METRICS } from '../../../../mgmt/src/monitoring/insights/metrics.rules.ts'
import { heatMap } from '../../api/monitoring-queries.ts'
import { SPANS } from '../../components/load/time-range.ts'
import { useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Card } from '../../ui/Card.tsx'
import { Select } from '../../ui/Select.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { HeatRows } from './HeatRows.tsx'

const WEEK = 604_800
const OFFERED = SPANS.filter(({ value }) => Number(value) <= WEEK)

/** One metric of hosts or VMs over time. All heat maps of a page share their time range, so that they line up. */
export function HeatMapCard({ target, title }: { target: 'hosts' | 'vms'; title: string }) {
  const metrics = chartedMetrics(target)
  const [wantedMetric, setMetric] = useSearchParam(target, 'cpuPercent')
  const [wantedSpan, setSpan] = useSearchParam('window', '3600')
  const metric = metrics.find(name => name === wantedMetric) ?? 'cpuPercent'
  const span = OFFERED.find(({ value }) => value === wantedSpan)?.value ?? '3600'
  const query = useQuery(heatMap(target, metric, Number(span)))
  return (
    <Card title={title}>
      <div className="mb-3 flex gap-2 *:w-48 *:min-w-0">
        <Select
          aria-label="Metric"
          value={metric}
          onChange={setMetric}
          options={metrics.map(value => ({ value, label: METRICS[value].label }))}
        />
        <Select aria-label="Time range" value={span} onChange={setSpan} options={OFFERED} />
      </div>
      <QueryState query={query} what="the heat map" loading={<Skeleton className="h-24" />}>
        {map => <HeatRows target={target} metric={metric} map={map} />}
      </QueryState>
    </Card>
  )
}

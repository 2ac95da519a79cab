import { useQuery } from '@tanstack/react-query'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { HISTORY_SECONDS } from '../../../../mgmt/src/monitoring/insights/forecast.rules.ts'
import { poolForecasts, poolMetrics } from '../../api/monitoring-queries.ts'
import { MetricChart } from '../../components/MetricChart.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Badge } from '../../ui/Badge.tsx'
import { Card } from '../../ui/Card.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { forecastView } from './forecast-view.ts'

/** The used space of a pool in the time that its forecast is based on. */
export function PoolForecastCard({ pool }: { pool: Pool }) {
  const forecast = useQuery(poolForecasts()).data?.find(({ id }) => id === pool.id)
  const history = useQuery(poolMetrics(pool.id, HISTORY_SECONDS))
  const view = forecast && forecastView(forecast, Date.now())
  return (
    <Card title="Last two weeks" actions={view && <Badge tone={view.tone}>{view.label}</Badge>}>
      <QueryState query={history} what="the history of the pool" loading={<Skeleton className="h-36" />}>
        {metrics => (
          <MetricChart
            metrics={metrics}
            label="Used space"
            unit="bytes"
            lines={[{ name: 'usedBytes', label: 'Used space', color: 1 }]}
            span={HISTORY_SECONDS}
            {...(pool.state.capacityBytes > 0 && { max: pool.state.capacityBytes })}
          />
        )}
      </QueryState>
    </Card>
  )
}

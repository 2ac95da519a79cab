import { useQuery } from '@tanstack/react-query'
import type { PoolForecast } from '../../../../mgmt/api-types.ts'
import { poolForecasts } from '../../api/monitoring-queries.ts'
import { useShownNames } from '../../api/useShownNames.ts'
import { TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Badge } from '../../ui/Badge.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { pathOf, paths } from '../../util/paths.ts'
import { formatBytes } from '../../util/units.ts'
import { forecastView, growthText } from './forecast-view.ts'

const fullTime = ({ status, fullAt }: PoolForecast) =>
  status === 'full' ? 0 : fullAt === null ? Number.MAX_SAFE_INTEGER : Date.parse(fullAt)

function rowOf(forecast: PoolForecast) {
  const { id, name, status, usedBytes, availableBytes } = forecast
  const { tone, label } = forecastView(forecast, Date.now())
  const cells = [
    <TextLink key="pool" href={pathOf({ kind: 'pools', id }) ?? paths.pools()}>
      {name}
    </TextLink>,
    <Badge key="forecast" tone={tone}>
      {label}
    </Badge>,
    ...[usedBytes, availableBytes].map(bytes => formatBytes(status === 'offline' ? null : bytes)),
    growthText(forecast),
  ]
  return { key: id, cells }
}

/** When each pool will be full, the earliest first. */
export function PoolForecasts() {
  const query = useQuery(poolForecasts())
  const shown = useShownNames('pools')
  return (
    <Card title="Pool forecast" padded={false}>
      <QueryState query={query} what="the forecast" loading={<Skeleton className="m-4 h-16" />}>
        {all => (
          <SimpleTable
            label="Pool forecast"
            head={['Pool', 'Forecast', 'Used', 'Free', 'Growth']}
            rows={all
              .toSorted((a, b) => fullTime(a) - fullTime(b))
              .map(shown)
              .map(rowOf)}
            empty="There are no pools."
          />
        )}
      </QueryState>
    </Card>
  )
}

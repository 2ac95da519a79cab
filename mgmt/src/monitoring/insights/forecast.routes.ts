import { Metrics, MetricsQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { pagesOfOtherHosts } from '../../core/api/other-hosts.ts'
import { bestForecasts } from './forecast.rules.ts'
import { type PoolForecast, PoolForecastList } from './forecast.schema.ts'
import type { ForecastService } from './forecast.service.ts'

export const forecastRoutes =
  (service: ForecastService): Routes =>
  api => {
    const { route } = operationsOf(api, 'pools')

    route('GET /monitoring/pools', {
      operationId: 'listPoolForecasts',
      summary: 'List when each pool will be full',
      response: PoolForecastList,
      permission: 'storage:read',
      sites: 'open',
      servedBy: 'any',
      run: async ({ request }) => {
        const others = await pagesOfOtherHosts<PoolForecast>(request, 'monitoring/pools')
        return { items: bestForecasts([...others.flatMap(({ items }) => items), ...(await service.list())]) }
      },
    })

    route('GET /pools/:id/metrics', {
      operationId: 'getPoolMetrics',
      summary: 'Get the used space of a pool over time',
      query: MetricsQuery,
      response: Metrics,
      permission: 'storage:read',
      sites: 'open',
      run: ({ id, query }) => service.metrics(id, query.seconds, query.end),
    })
  }

import { IdParams, Metrics, MetricsQuery } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { pagesOfOtherHosts } from '../core/api/other-hosts.ts'
import { bestForecasts } from './forecast.rules.ts'
import { type PoolForecast, PoolForecastList } from './forecast.schema.ts'
import type { ForecastService } from './forecast.service.ts'

export const forecastRoutes =
  (service: ForecastService): Routes =>
  api => {
    api.get(
      '/monitoring/pools',
      {
        schema: {
          operationId: 'listPoolForecasts',
          tags: ['pools'],
          summary: 'List when each pool will be full',
          response: { 200: PoolForecastList },
        },
        config: { permission: 'storage:read', servedBy: 'any' },
      },
      async request => {
        const others = await pagesOfOtherHosts<PoolForecast>(request, 'monitoring/pools')
        return { items: bestForecasts([...others.flatMap(({ items }) => items), ...(await service.list())]) }
      },
    )

    api.get(
      '/pools/:id/metrics',
      {
        schema: {
          operationId: 'getPoolMetrics',
          tags: ['pools'],
          summary: 'Get the used space of a pool over time',
          params: IdParams,
          querystring: MetricsQuery,
          response: { 200: Metrics },
        },
        config: { permission: 'storage:read' },
      },
      async ({ params, query }) => await service.metrics(params.id, query.seconds, query.end),
    )
  }

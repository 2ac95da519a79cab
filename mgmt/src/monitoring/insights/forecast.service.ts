import type { Metrics } from '../../core/api/common.schema.ts'
import { notFound } from '../../core/api/errors.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { POOL_SERIES } from '../../core/metrics/series.rules.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import { forecastOf, HISTORY_SECONDS, type Trend, trendOf } from './forecast.rules.ts'
import type { PoolForecast } from './forecast.schema.ts'

/** Twice in each slot of the archive, so that none stays empty. */
const SAMPLE_MS = 150_000

/** The pool on a system disk may have the id of its host. */
export const poolSubject = (poolId: string) => `pool-${poolId}`

export interface ForecastService extends Service {
  /** Of the pools that this host uses. */
  list(): Promise<PoolForecast[]>
  trend(poolId: string): Trend
  /** The used space in the `seconds` before `end`, in Unix seconds, by default now. */
  metrics(poolId: string, seconds: number, end?: number): Promise<Metrics>
}

/** Records the used space of pools. The archive writes it with the other metrics, once an hour. */
export function createForecastService(
  core: Pick<Core, 'metrics' | 'workers'>,
  port: Pick<MonitoringPort, 'pools'>,
): ForecastService {
  const trends = new Map<string, Trend>()
  const workers = core.workers.group()

  const read = (poolId: string, seconds: number, end = Date.now() / 1000) =>
    core.metrics.read(poolSubject(poolId), POOL_SERIES, end - seconds, end)
  const trend = (poolId: string) => {
    const known = trends.get(poolId) ?? trendOf(read(poolId, HISTORY_SECONDS))
    trends.set(poolId, known)
    return known
  }
  const sample = async () => {
    const online = (await port.pools()).filter(({ state }) => state.status === 'online')
    for (const { id, state } of online)
      core.metrics.add(poolSubject(id), Math.round(Date.now() / 1000), [state.usedBytes])
    trends.clear()
  }

  return {
    trend,
    list: async () => (await port.pools()).map(pool => forecastOf(pool, trend(pool.id), Date.now())),
    async metrics(poolId, seconds, end) {
      if (!(await port.pools()).some(({ id }) => id === poolId)) throw notFound('pool', poolId)
      return read(poolId, seconds, end)
    },
    async start() {
      workers.add('pool-samples', { title: 'Recording the used space of pools', everyMs: SAMPLE_MS, run: sample })
    },
    close: workers.close,
  }
}

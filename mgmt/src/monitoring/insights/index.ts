import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { diagnosisRoutes } from './diagnosis.routes.ts'
import { createDiagnosisService } from './diagnosis.service.ts'
import { forecastRoutes } from './forecast.routes.ts'
import { createForecastService, type ForecastService } from './forecast.service.ts'
import { heatMapRoutes } from './heat-map.routes.ts'
import { createHeatMaps } from './heat-map.service.ts'

/** What follows from the metrics: why a VM is slow, which ones are busiest, and when a pool will be full. */
export function insightsFeature({ core }: FeatureContext, ports: Ports): Feature<Pick<ForecastService, 'trend'>> {
  const diagnosis = createDiagnosisService(core, ports.monitoring, () => ports.peers)
  const forecasts = createForecastService(core, ports.monitoring)
  return {
    service: forecasts,
    routes: [diagnosisRoutes(diagnosis), heatMapRoutes(createHeatMaps(ports.monitoring)), forecastRoutes(forecasts)],
    background: { 'pool-history': forecasts },
  }
}

import { keepPreviousData, queryOptions } from '@tanstack/react-query'
import type { MetricName } from '../../../mgmt/src/monitoring/insights/metrics.rules.ts'
import { read, readItems } from './query.ts'

/** These are averages of a minute. */
const LOADS_INTERVAL_MS = 10_000
const DIAGNOSIS_INTERVAL_MS = 5000
const HISTORY_INTERVAL_MS = 60_000

/** Of the running VMs of all hosts. The key is not below `vms`, whose events would ask every host each time. */
export const vmLoads = () =>
  queryOptions({ ...readItems(['monitoring', 'vms'], '/monitoring/vms'), refetchInterval: LOADS_INTERVAL_MS })

export const slowVmLoads = () =>
  queryOptions({
    ...readItems(['monitoring', 'vms', 'slow'], '/monitoring/vms', { query: { slow: true } }),
    refetchInterval: LOADS_INTERVAL_MS,
  })

export const vmDiagnosis = (id: string) =>
  queryOptions({
    ...read(['vms', 'one', id, 'diagnosis'], '/vms/{id}/diagnosis', { params: { id } }),
    refetchInterval: DIAGNOSIS_INTERVAL_MS,
  })

export const heatMap = (target: 'hosts' | 'vms', metric: MetricName, seconds: number) =>
  queryOptions({
    ...read(['monitoring', 'heat-maps', target, metric, seconds], `/monitoring/heat-maps/${target}`, {
      query: { metric: metric as 'cpuPercent', seconds },
    }),
    refetchInterval: HISTORY_INTERVAL_MS,
  })

export const poolForecasts = () =>
  queryOptions({ ...readItems(['monitoring', 'pools'], '/monitoring/pools'), refetchInterval: HISTORY_INTERVAL_MS })

export const poolMetrics = (id: string, seconds: number) =>
  queryOptions({
    ...read(['metrics', 'pools', id, seconds], '/pools/{id}/metrics', { params: { id }, query: { seconds } }),
    refetchInterval: HISTORY_INTERVAL_MS,
    placeholderData: keepPreviousData,
  })

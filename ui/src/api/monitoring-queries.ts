import { keepPreviousData, queryOptions, useQuery } from '@tanstack/react-query'
import type { MetricName } from '../../../mgmt/src/insights/metrics.rules.ts'
import { read, readItems } from './query.ts'
import type { VmLoad } from './types.ts'

/** These are averages of a minute. */
const LOADS_INTERVAL_MS = 10_000
const DIAGNOSIS_INTERVAL_MS = 5000
const HISTORY_INTERVAL_MS = 60_000

/** Of the running VMs of all hosts. The key is not below `vms`, whose events would ask every host each time. */
export const vmLoads = () =>
  queryOptions({ ...readItems(['monitoring', 'vms'], '/monitoring/vms'), refetchInterval: LOADS_INTERVAL_MS })

const byId = (loads: readonly VmLoad[]): ReadonlyMap<string, VmLoad> => new Map(loads.map(load => [load.id, load]))
const NO_LOADS = byId([])

/** By the id of the VM. Those that are off, have just started, or are on a host that is not responding are absent. */
export const useVmLoads = (enabled = true): ReadonlyMap<string, VmLoad> =>
  useQuery({ ...vmLoads(), select: byId, enabled }).data ?? NO_LOADS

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

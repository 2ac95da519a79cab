import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import type { VmService } from '../vm.service.ts'
import { MAX_BYTES, MovedMetrics } from './moves.ts'

/** Receives the metrics of VMs that were migrated from other hosts. */
export const metricsMoveRoutes =
  (service: Pick<VmService, 'receiveMetrics'>): Routes =>
  api => {
    const { route } = operationsOf(api, 'vms')

    route('PUT /vms/:id/metrics', {
      operationId: 'receiveVmMetrics',
      summary: 'Import the metrics history of a VM from another host',
      description: 'Used between the hosts of a cluster. Existing values are kept.',
      body: MovedMetrics,
      permission: 'vms:write',
      sites: 'closed',
      audit: 'vm.receive-metrics',
      bodyLimit: MAX_BYTES,
      run: ({ id, body }) => service.receiveMetrics(id, body),
    })
  }

import { z } from 'zod'
import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import type { VmService } from '../vm.service.ts'
import { MAX_BYTES, MovedMetrics } from './moves.ts'

/** Receives the metrics of VMs that were migrated from other hosts. */
export const metricsMoveRoutes =
  (service: Pick<VmService, 'receiveMetrics'>): Routes =>
  api => {
    api.put(
      '/vms/:id/metrics',
      {
        schema: {
          operationId: 'receiveVmMetrics',
          tags: ['vms'],
          summary: 'Import the metrics history of a VM from another host',
          description: 'Used between the hosts of a cluster. Existing values are kept.',
          params: IdParams,
          body: MovedMetrics,
          response: { 204: z.null() },
        },
        bodyLimit: MAX_BYTES,
        config: { permission: 'vms:write', audit: 'vm.receive-metrics' },
      },
      async (request, reply) => {
        service.receiveMetrics(request.params.id, request.body)
        return reply.code(204).send(null)
      },
    )
  }

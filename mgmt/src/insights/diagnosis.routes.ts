import { IdParams } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { pagesOfOtherHosts } from '../core/api/other-hosts.ts'
import { VmDiagnosis } from './diagnosis.schema.ts'
import type { DiagnosisService } from './diagnosis.service.ts'
import { type VmLoad, VmLoadList, VmLoadQuery } from './load.schema.ts'

export const diagnosisRoutes =
  (service: DiagnosisService): Routes =>
  api => {
    api.get(
      '/monitoring/vms',
      {
        schema: {
          operationId: 'listVmLoads',
          tags: ['vms'],
          summary: 'List the load and waiting of all running VMs',
          description: 'Averages of the last minute, from the hosts that respond.',
          querystring: VmLoadQuery,
          response: { 200: VmLoadList },
        },
        config: { permission: 'vms:read', servedBy: 'any' },
      },
      async request => {
        const { poolId } = request.query
        const others = await pagesOfOtherHosts<VmLoad>(request, `monitoring/vms${poolId ? `?poolId=${poolId}` : ''}`)
        return { items: [...service.loads(poolId), ...others.flatMap(({ items }) => items)] }
      },
    )

    api.get(
      '/vms/:id/diagnosis',
      {
        schema: {
          operationId: 'getVmDiagnosis',
          tags: ['vms'],
          summary: 'Get the reason why a VM is slow, with remedies',
          params: IdParams,
          response: { 200: VmDiagnosis },
        },
        config: { permission: 'vms:read' },
      },
      async request => await service.diagnose(request.params.id),
    )
  }

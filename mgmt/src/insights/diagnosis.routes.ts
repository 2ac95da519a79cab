import { listedFor } from '../core/api/access.ts'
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
        const { poolId, slow } = request.query
        const query = new URLSearchParams({ ...(poolId && { poolId }), ...(slow && { slow }) })
        const others = await pagesOfOtherHosts<VmLoad>(request, `monitoring/vms?${query}`)
        const own = service.loads(poolId).filter(({ cause }) => slow === undefined || slow === String(cause !== null))
        return { items: [...own, ...others.flatMap(({ items }) => items)].filter(listedFor(request)) }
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

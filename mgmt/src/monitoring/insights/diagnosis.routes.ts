import { listedFor } from '../../core/api/access.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { pagesOfOtherHosts } from '../../core/api/other-hosts.ts'
import { VmDiagnosis } from './diagnosis.schema.ts'
import type { DiagnosisService } from './diagnosis.service.ts'
import { type VmLoad, VmLoadList, VmLoadQuery } from './load.schema.ts'

export const diagnosisRoutes =
  (service: DiagnosisService): Routes =>
  api => {
    const { route } = operationsOf(api, 'vms')

    route('GET /monitoring/vms', {
      operationId: 'listVmLoads',
      summary: 'List the load and waiting of all running VMs',
      description: 'Averages of the last minute, from the hosts that respond.',
      query: VmLoadQuery,
      response: VmLoadList,
      permission: 'vms:read',
      sites: 'open',
      members: 'any',
      shows: 'vm-loads',
      servedBy: 'any',
      run: async ({ request }) => {
        const { poolId, slow } = request.query
        const query = new URLSearchParams({ ...(poolId && { poolId }), ...(slow && { slow }) })
        const others = await pagesOfOtherHosts<VmLoad>(request, `monitoring/vms?${query}`)
        const own = (await service.loads(poolId)).filter(
          ({ cause }) => slow === undefined || slow === String(cause !== null),
        )
        return { items: [...own, ...others.flatMap(({ items }) => items)].filter(listedFor(request)) }
      },
    })

    route('GET /vms/:id/diagnosis', {
      operationId: 'getVmDiagnosis',
      summary: 'Get the reason why a VM is slow, with remedies',
      response: VmDiagnosis,
      permission: 'vms:read',
      sites: 'open',
      run: ({ id }) => service.diagnose(id),
    })
  }

import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { HostNvme, NvmeDiscovery, NvmeDiscoveryRequest } from './nvme.schema.ts'
import type { NvmeService } from './nvme.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/nvme`: the NVMe/TCP initiator of a host. */
export const nvmeRoutes =
  (service: NvmeService): Routes =>
  api => {
    api.get(
      '/hosts/:id/nvme',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostNvme',
          tags,
          summary: 'Get the NQN and the NVMe/TCP connections of a host',
          params: IdParams,
          response: { 200: HostNvme },
        },
      },
      async ({ params }) => await service.get(params.id),
    )

    api.post(
      '/hosts/:id/nvme/actions/discover',
      {
        config: { permission: 'settings:write', audit: 'host.discover-nvme', idempotent: false },
        schema: {
          operationId: 'discoverHostNvmeSubsystems',
          tags,
          summary: 'List the NVMe/TCP subsystems that a storage system offers a host',
          params: IdParams,
          body: NvmeDiscoveryRequest,
          response: { 200: NvmeDiscovery },
        },
      },
      async ({ params, body }) => await service.discover(params.id, body.address),
    )
  }

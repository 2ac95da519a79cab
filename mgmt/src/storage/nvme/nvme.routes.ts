import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { HostNvme, NvmeDiscovery, NvmeDiscoveryRequest } from './nvme.schema.ts'
import type { NvmeService } from './nvme.service.ts'

/** `/hosts/{id}/nvme`: the NVMe/TCP initiator of a host. */
export const nvmeRoutes =
  (service: NvmeService): Routes =>
  api => {
    const { route } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/nvme', {
      operationId: 'getHostNvme',
      summary: 'Get the NQN and the NVMe/TCP connections of a host',
      response: HostNvme,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.get(id),
    })

    route('POST /hosts/:id/nvme/actions/discover', {
      operationId: 'discoverHostNvmeSubsystems',
      summary: 'List the NVMe/TCP subsystems that a storage system offers a host',
      body: NvmeDiscoveryRequest,
      response: NvmeDiscovery,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.discover-nvme',
      idempotent: false,
      run: ({ id, body }) => service.discover(id, body.address),
    })
  }

import { ListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { paginate } from '../../core/api/page.ts'
import { addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import {
  AnswerFileAssignment,
  AssignedMachines,
  MachineList,
  MachineParams,
  NetworkBoot,
  PxeConfig,
} from './pxe.schema.ts'
import type { PxeService } from './pxe.service.ts'

/** `/hosts/{id}/network-boot`: installs other machines over the network. */
export const pxeRoutes =
  (service: PxeService): Routes =>
  api => {
    const { route } = operationsOf(api, 'network-boot')

    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/network-boot',
      tag: 'network-boot',
      response: NetworkBoot,
      body: PxeConfig,
      get: { operationId: 'getNetworkBoot', summary: 'Get the network boot service of a host' },
      put: {
        operationId: 'setNetworkBoot',
        summary: 'Start or stop serving network boot (DHCP, TFTP and HTTP) on the uplink of a host',
      },
      sites: 'read-only',
      audit: 'host.set-network-boot',
    })

    route('GET /hosts/:id/network-boot/machines', {
      operationId: 'listNetworkBootMachines',
      summary: 'List machines that booted from this host, or have an answer file assigned',
      query: ListQuery,
      response: MachineList,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id, query }) => paginate(await service.machines(id), query, ({ mac }) => mac),
    })

    route('POST /hosts/:id/network-boot/actions/assign', {
      operationId: 'assignAnswerFile',
      summary: 'Assign an answer file to machines: each is installed with it when it boots from the network',
      body: AnswerFileAssignment,
      response: AssignedMachines,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'network-boot.assign',
      run: async ({ id, body }) => ({ items: await service.assign(id, body) }),
    })

    route('DELETE /hosts/:id/network-boot/machines/:mac', {
      operationId: 'deleteNetworkBootMachine',
      summary: 'Remove a machine, and delete its answer file',
      params: MachineParams,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'network-boot.forget',
      run: ({ id, mac }) => service.forget(id, mac),
    })
  }

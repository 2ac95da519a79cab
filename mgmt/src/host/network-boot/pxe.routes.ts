import { z } from 'zod'
import { IdParams, ListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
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

const tags = ['network-boot']

/** `/hosts/{id}/network-boot`: installs other machines over the network. */
export const pxeRoutes =
  (service: PxeService): Routes =>
  api => {
    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/network-boot',
      tags,
      response: NetworkBoot,
      body: PxeConfig,
      get: { operationId: 'getNetworkBoot', summary: 'Get the network boot service of a host' },
      put: {
        operationId: 'setNetworkBoot',
        summary: 'Start or stop serving network boot (DHCP, TFTP and HTTP) on the uplink of a host',
      },
      audit: 'host.set-network-boot',
    })

    api.get(
      '/hosts/:id/network-boot/machines',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listNetworkBootMachines',
          tags,
          summary: 'List machines that booted from this host, or have an answer file assigned',
          params: IdParams,
          querystring: ListQuery,
          response: { 200: MachineList },
        },
      },
      async request => paginate(await service.machines(request.params.id), request.query, ({ mac }) => mac),
    )

    api.post(
      '/hosts/:id/network-boot/actions/assign',
      {
        config: { permission: 'settings:write', audit: 'network-boot.assign' },
        schema: {
          operationId: 'assignAnswerFile',
          tags,
          summary: 'Assign an answer file to machines: each is installed with it when it boots from the network',
          params: IdParams,
          body: AnswerFileAssignment,
          response: { 200: AssignedMachines },
        },
      },
      async request => ({ items: await service.assign(request.params.id, request.body) }),
    )

    api.delete(
      '/hosts/:id/network-boot/machines/:mac',
      {
        config: { permission: 'settings:write', audit: 'network-boot.forget' },
        schema: {
          operationId: 'deleteNetworkBootMachine',
          tags,
          summary: 'Remove a machine, and delete its answer file',
          params: MachineParams,
          response: { 204: z.null() },
        },
      },
      async (request, reply) => {
        await service.forget(request.params.id, request.params.mac)
        return reply.code(204).send(null)
      },
    )
  }

import { IdParams } from '../../core/api/common.schema.ts'
import { digestOf, etagOf, honourIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { ComponentHealth } from './component-health.schema.ts'
import type { ReadComponentHealth } from './component-health.service.ts'
import type { FunctionsService } from './functions.service.ts'
import { Inventory, VirtualFunctions } from './inventory.schema.ts'
import type { InventoryService } from './inventory.service.ts'

const revisionOf = ({ pci }: Inventory) =>
  digestOf(
    pci.flatMap(({ address, virtualFunctions }) => (virtualFunctions ? [address, virtualFunctions.present] : [])),
  )

/** `/hosts/{id}/hardware`: hardware of a host. */
export const inventoryRoutes =
  (service: InventoryService, functions: FunctionsService, components: ReadComponentHealth): Routes =>
  api => {
    api.get(
      '/hosts/:id/hardware',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostHardware',
          tags: ['hosts'],
          summary: 'List the hardware of a host, with firmware and health',
          params: IdParams,
          response: { 200: Inventory },
        },
      },
      async (request, reply) => {
        const inventory = await service.get(request.params.id)
        reply.header('etag', etagOf(revisionOf(inventory)))
        return inventory
      },
    )

    api.get(
      '/hosts/:id/hardware/health',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostHardwareHealth',
          tags: ['hosts'],
          summary: 'Get the BMC sensors, memory errors and RAID disks of a host',
          params: IdParams,
          response: { 200: ComponentHealth },
        },
      },
      async request => await components(request.params.id),
    )

    api.put(
      '/hosts/:id/hardware/virtual-functions',
      {
        config: { permission: 'settings:write', audit: 'host.virtual-functions' },
        schema: {
          operationId: 'setHostVirtualFunctions',
          tags: ['hosts'],
          summary: 'Set the number of virtual functions (SR-IOV) of a PCI device',
          params: IdParams,
          body: VirtualFunctions,
          response: { 200: VirtualFunctions },
        },
      },
      async (request, reply) => {
        const { id } = request.params
        const revision = async () => revisionOf(await service.get(id))
        const set = () => functions.set(id, request.body).finally(() => service.forget(id))
        const current = await honourIfMatch(request, revision, set)
        reply.header('etag', etagOf(await revision()))
        return current
      },
    )
  }

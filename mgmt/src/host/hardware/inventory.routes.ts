import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { ComponentHealth } from './component-health.schema.ts'
import type { ReadComponentHealth } from './component-health.service.ts'
import type { FunctionsService } from './functions.service.ts'
import { Inventory, VirtualFunctions } from './inventory.schema.ts'
import type { InventoryService } from './inventory.service.ts'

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
      async request => await service.get(request.params.id),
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
      async request => {
        const current = await functions.set(request.params.id, request.body)
        service.forget(request.params.id)
        return current
      },
    )
  }

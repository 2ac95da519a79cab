import { digestOf } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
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
    const { route } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/hardware', {
      operationId: 'getHostHardware',
      summary: 'List the hardware of a host, with firmware and health',
      response: Inventory,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id, etag }) => {
        const inventory = await service.get(id)
        etag(revisionOf(inventory))
        return inventory
      },
    })

    route('GET /hosts/:id/hardware/health', {
      operationId: 'getHostHardwareHealth',
      summary: 'Get the BMC sensors, memory errors and RAID disks of a host',
      response: ComponentHealth,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => components(id),
    })

    route('PUT /hosts/:id/hardware/virtual-functions', {
      operationId: 'setHostVirtualFunctions',
      summary: 'Set the number of virtual functions (SR-IOV) of a PCI device',
      body: VirtualFunctions,
      response: VirtualFunctions,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.virtual-functions',
      run: async ({ id, body, honourIfMatch, etag }) => {
        const revision = async () => revisionOf(await service.get(id))
        const set = () => functions.set(id, body).finally(() => service.forget(id))
        const current = await honourIfMatch(revision, set)
        etag(await revision())
        return current
      },
    })
  }

import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { Vm } from '../../model/vms/vm.schema.ts'
import type { DeviceService } from './device.service.ts'
import { VirtioPrepare, VirtioUndo } from './virtio.schema.ts'

/** Switching a VM from emulated disks and network adapters to VirtIO, and back. */
export function virtioRoutes(service: DeviceService): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'vms')

    task('POST /vms/:id/actions/prepare-virtio', {
      operationId: 'prepareVmForVirtio',
      summary: 'Insert the VirtIO drivers and add a temporary VirtIO disk, so that Windows loads its driver',
      body: VirtioPrepare,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.prepare-virtio',
      about: 'id',
      run: ({ id, body, by }) => service.prepareVirtio(id, body, by),
    })

    task('POST /vms/:id/actions/switch-to-virtio', {
      operationId: 'switchVmToVirtio',
      summary: 'Take a snapshot and change all disks and adapters to VirtIO; a running VM is restarted',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.switch-to-virtio',
      about: 'id',
      run: ({ id, by }) => service.switchToVirtio(id, by),
    })

    route('POST /vms/:id/actions/undo-virtio', {
      operationId: 'undoVmVirtioSwitch',
      summary: 'Restore the disk buses and adapter models of a snapshot, and keep the data; the VM has to be off',
      body: VirtioUndo,
      response: Vm,
      sets: ['ETag'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.undo-virtio',
      run: async ({ id, body, etag }) => {
        const { vm, revision } = await service.undoVirtio(id, body)
        etag(revision)
        return vm
      },
    })
  }
}

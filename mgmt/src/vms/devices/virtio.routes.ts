import type { FastifyRequest } from 'fastify'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { Vm } from '../vm.schema.ts'
import type { DeviceService } from './device.service.ts'
import { VirtioPrepare, VirtioUndo } from './virtio.schema.ts'

const by = (request: FastifyRequest) => ({ name: request.principal?.name ?? 'unknown' })

/** Switching a VM from emulated disks and network adapters to VirtIO, and back. */
export function virtioRoutes(service: DeviceService): Routes {
  return api => {
    api.post(
      '/vms/:id/actions/prepare-virtio',
      {
        schema: {
          operationId: 'prepareVmForVirtio',
          tags: ['vms'],
          summary: 'Insert the VirtIO drivers and add a temporary VirtIO disk, so that Windows loads its driver',
          params: IdParams,
          body: VirtioPrepare,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.prepare-virtio' },
      },
      async (request, reply) => {
        const { id } = request.params
        return accepted(reply, await service.prepareVirtio(id, request.body, by(request)), id)
      },
    )

    api.post(
      '/vms/:id/actions/switch-to-virtio',
      {
        schema: {
          operationId: 'switchVmToVirtio',
          tags: ['vms'],
          summary: 'Take a snapshot and change all disks and adapters to VirtIO; a running VM is restarted',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.switch-to-virtio' },
      },
      async (request, reply) => {
        const { id } = request.params
        return accepted(reply, await service.switchToVirtio(id, by(request)), id)
      },
    )

    api.post(
      '/vms/:id/actions/undo-virtio',
      {
        schema: {
          operationId: 'undoVmVirtioSwitch',
          tags: ['vms'],
          summary: 'Restore the disk buses and adapter models of a snapshot, and keep the data; the VM has to be off',
          params: IdParams,
          body: VirtioUndo,
          response: { 200: Vm },
        },
        config: { permission: 'vms:write', audit: 'vm.undo-virtio' },
      },
      async (request, reply) => {
        const { vm, revision } = await service.undoVirtio(request.params.id, request.body)
        reply.header('etag', etagOf(revision))
        return vm
      },
    )
  }
}

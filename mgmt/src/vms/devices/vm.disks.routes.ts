import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { Id, IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, honourIfMatch } from '../../core/api/etag.ts'
import { open } from '../../core/api/field-marks.ts'
import type { Routes } from '../../core/api/http.ts'
import { Vm, VmMoveDisks } from '../vm.schema.ts'
import type { VmService } from '../vm.service.ts'
import { NewDisk, VmDiskUpdate } from './device-config.schema.ts'

const DiskParams = z.strictObject({ id: Id, diskId: Id })
const DiskDeleteQuery = z.strictObject({
  deleteVolume: open(z.enum(['true', 'false']).default('false')).meta({ description: 'also delete the volume' }),
})

/** `/vms/{id}/disks`: the disks of a VM. */
export function diskRoutes(
  service: Pick<VmService, 'get' | 'addDisk' | 'updateDisk' | 'removeDisk' | 'moveDisks'>,
): Routes {
  return api => {
    api.post(
      '/vms/:id/disks',
      {
        schema: {
          operationId: 'addVmDisk',
          tags: ['vms'],
          summary: 'Add a disk: an existing volume or a new one',
          params: IdParams,
          body: NewDisk,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.add-disk' },
      },
      async (request, reply) => {
        const { id } = request.params
        return accepted(reply, await service.addDisk(id, request.body, requestorOf(request)), id)
      },
    )

    api.patch(
      '/vms/:id/disks/:diskId',
      {
        schema: {
          operationId: 'updateVmDisk',
          tags: ['vms'],
          summary: 'Change the name, bus or I/O limits of a disk',
          params: DiskParams,
          body: VmDiskUpdate,
          response: { 200: Vm },
        },
        config: { permission: 'vms:write', audit: 'vm.update-disk' },
      },
      async (request, reply) => {
        const { id, diskId } = request.params
        const { vm, revision } = await honourIfMatch(
          request,
          () => service.get(id).revision,
          () => service.updateDisk(id, diskId, request.body, requestorOf(request)),
        )
        reply.header('etag', etagOf(revision))
        return vm
      },
    )

    api.delete(
      '/vms/:id/disks/:diskId',
      {
        schema: {
          operationId: 'removeVmDisk',
          tags: ['vms'],
          summary: 'Remove a disk',
          params: DiskParams,
          querystring: DiskDeleteQuery,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.remove-disk' },
      },
      async (request, reply) => {
        const { id, diskId } = request.params
        const deleteVolume = request.query.deleteVolume === 'true'
        const remove = () => service.removeDisk(id, diskId, deleteVolume, requestorOf(request))
        return accepted(reply, await honourIfMatch(request, () => service.get(id).revision, remove), id)
      },
    )

    api.post(
      '/vms/:id/actions/move-disks',
      {
        schema: {
          operationId: 'moveVmDisks',
          tags: ['vms'],
          summary: 'Move the disks of a VM to another pool, also while it runs',
          params: IdParams,
          body: VmMoveDisks,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.move-disks' },
      },
      async (request, reply) => {
        const { id } = request.params
        return accepted(reply, await service.moveDisks(id, request.body, requestorOf(request)), id)
      },
    )
  }
}

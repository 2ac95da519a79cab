import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { open } from '../../core/api/field-marks.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { NewDisk, VmDiskUpdate } from '../../model/vms/device-config.schema.ts'
import { Vm, VmMoveDisks } from '../../model/vms/vm.schema.ts'
import type { VmService } from '../vm.service.ts'

const DiskParams = z.strictObject({ id: Id, diskId: Id })
const DiskDeleteQuery = z.strictObject({
  deleteVolume: open(z.enum(['true', 'false']).default('false')).meta({ description: 'also delete the volume' }),
})

/** `/vms/{id}/disks`: the disks of a VM. */
export function diskRoutes(
  service: Pick<VmService, 'get' | 'addDisk' | 'updateDisk' | 'removeDisk' | 'moveDisks'>,
): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'vms')

    task('POST /vms/:id/disks', {
      operationId: 'addVmDisk',
      summary: 'Add a disk: an existing volume or a new one',
      body: NewDisk,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.add-disk',
      about: 'id',
      run: ({ id, body, by }) => service.addDisk(id, body, by),
    })

    route('PATCH /vms/:id/disks/:diskId', {
      operationId: 'updateVmDisk',
      summary: 'Change the name, bus or I/O limits of a disk',
      params: DiskParams,
      body: VmDiskUpdate,
      response: Vm,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.update-disk',
      run: async ({ id, diskId, body, by, honourIfMatch, etag }) => {
        const { vm, revision } = await honourIfMatch(
          () => service.get(id).revision,
          () => service.updateDisk(id, diskId, body, by),
        )
        etag(revision)
        return vm
      },
    })

    task('DELETE /vms/:id/disks/:diskId', {
      operationId: 'removeVmDisk',
      summary: 'Remove a disk',
      params: DiskParams,
      query: DiskDeleteQuery,
      ifMatch: 'optional',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.remove-disk',
      about: 'id',
      run: async ({ id, diskId, query, by, honourIfMatch }) => {
        const deleteVolume = query.deleteVolume === 'true'
        const remove = () => service.removeDisk(id, diskId, deleteVolume, by)
        return await honourIfMatch(() => service.get(id).revision, remove)
      },
    })

    task('POST /vms/:id/actions/move-disks', {
      operationId: 'moveVmDisks',
      summary: 'Move the disks of a VM to another pool, also while it runs',
      body: VmMoveDisks,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.move-disks',
      about: 'id',
      run: ({ id, body, by }) => service.moveDisks(id, body, by),
    })
  }
}

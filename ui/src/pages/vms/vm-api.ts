import type {
  TaskAccepted,
  Vm,
  VmClone,
  VmCreate,
  VmMigrate,
  VmNicUpdate,
  VmUpdate,
} from '../../../../mgmt/api-types.ts'
import type { VmAction } from '../../../../mgmt/src/model/vms/vm.schema.ts'
import { api } from '../../api/client.ts'
import { byId, taggedEntry } from '../../api/current.ts'
import type { MemoryQuery } from './memory-question.ts'

/** A disk to add: an existing volume, or a new one. */
export type DiskRequest =
  { volumeId: string; bus: VmDisk['bus'] } | { sizeGiB: number; imageId: string | null; bus: VmDisk['bus'] }
export type VmDisk = Vm['config']['disks'][number]
export type VmNic = Vm['config']['nics'][number]
export type NicRequest = { networkId: string; model: VmNic['model']; mac?: string }

/** The message after a change. An ISO that only another host has is copied first, and inserted then. */
export const changedText = (vm: Vm, wanted: VmUpdate, text: string): string =>
  (['cdromImageId', 'driversImageId'] as const).some(drive => wanted[drive] && wanted[drive] !== vm.config[drive])
    ? 'The ISO is being copied to the VM’s host and will then be inserted. See Tasks for progress.'
    : text

const read = byId('/vms/{id}')

/** Changes to VMs. All throw `ApiFailure`. */
export const vmApi = {
  // Only a dry run has another response.
  create: (body: VmCreate, idempotencyKey: string) =>
    api('POST', '/vms', { body, idempotencyKey }) as Promise<TaskAccepted>,
  clone: (id: string, body: VmClone) => api('POST', '/vms/{id}/actions/clone', { params: { id }, body }),
  migrate: (id: string, body: VmMigrate) => api('POST', '/vms/{id}/actions/migrate', { params: { id }, body }),
  /** All disks, or those with the volumes `volumeIds`. */
  moveDisks: (id: string, poolId: string, volumeIds?: readonly string[]) =>
    api('POST', '/vms/{id}/actions/move-disks', {
      params: { id },
      body: { poolId, volumeIds: volumeIds && [...volumeIds] },
    }),
  act: (id: string, action: VmAction) => api('POST', `/vms/{id}/actions/${action}`, { params: { id } }),
  start: (id: string, query: MemoryQuery & { confirmNotRunning?: boolean; takeFrom?: string }) =>
    api('POST', '/vms/{id}/actions/start', { params: { id }, query }),
  read,
  readDisk: (vm: Vm, disk: VmDisk) => read(vm).then(now => taggedEntry(now, now.config.disks, disk)),
  readNic: (vm: Vm, nic: VmNic) => read(vm).then(now => taggedEntry(now, now.config.nics, nic)),
  update: (id: string, body: VmUpdate, ifMatch: string, query: MemoryQuery = {}) =>
    api('PATCH', '/vms/{id}', { params: { id }, query, body, ifMatch }),
  /** The user has confirmed the VM by name, so any ETag is accepted. */
  delete: (id: string, deleteVolumes: boolean) =>
    api('DELETE', '/vms/{id}', { params: { id }, query: { deleteVolumes }, ifMatch: '*' }) as Promise<TaskAccepted>,
  addDisk: (id: string, body: DiskRequest) => api('POST', '/vms/{id}/disks', { params: { id }, body }),
  removeDisk: (id: string, diskId: string, deleteVolume: boolean) =>
    api('DELETE', '/vms/{id}/disks/{diskId}', { params: { id, diskId }, query: { deleteVolume } }),
  updateDisk: (id: string, diskId: string, body: Partial<Pick<VmDisk, 'limits' | 'bus'>>, ifMatch = '*') =>
    api('PATCH', '/vms/{id}/disks/{diskId}', { params: { id, diskId }, body, ifMatch }),
  prepareVirtio: (id: string, driversImageId: string | undefined) =>
    api('POST', '/vms/{id}/actions/prepare-virtio', { params: { id }, body: { driversImageId } }),
  switchToVirtio: (id: string) => api('POST', '/vms/{id}/actions/switch-to-virtio', { params: { id } }),
  undoVirtio: (id: string, snapshotId: string) =>
    api('POST', '/vms/{id}/actions/undo-virtio', { params: { id }, body: { snapshotId } }),
  addNic: (id: string, body: NicRequest) => api('POST', '/vms/{id}/nics', { params: { id }, body }),
  updateNic: (id: string, nicId: string, body: VmNicUpdate, ifMatch = '*') =>
    api('PATCH', '/vms/{id}/nics/{nicId}', { params: { id, nicId }, body, ifMatch }),
  removeNic: (id: string, nicId: string) => api('DELETE', '/vms/{id}/nics/{nicId}', { params: { id, nicId } }),
}

import { api } from '../../api/client.ts'
import type { TaskAccepted, Vm, VmAction, VmClone, VmCreate, VmMigrate, VmUpdate } from '../../api/types.ts'

/** A disk to add: an existing volume, or a new one. */
export type DiskRequest =
  | { volumeId: string; bus: VmDisk['bus'] }
  | { sizeGiB: number; imageId: string | null; bus: VmDisk['bus'] }
export type VmDisk = Vm['config']['disks'][number]
export type VmNic = Vm['config']['nics'][number]
export type NicRequest = { networkId: string; model: VmNic['model']; mac?: string }

/** The message after a change. An ISO that only another host has is copied first, and inserted then. */
export const changedText = (vm: Vm, wanted: VmUpdate, text: string): string =>
  (['cdromImageId', 'driversImageId'] as const).some(drive => wanted[drive] && wanted[drive] !== vm.config[drive])
    ? 'The ISO is being copied to the VM’s host and will then be inserted. See Tasks for progress.'
    : text

/** Changes to VMs. All throw `ApiFailure`. */
export const vmApi = {
  create: (body: VmCreate, idempotencyKey: string) => api<TaskAccepted>('POST', '/vms', { body, idempotencyKey }),
  clone: (id: string, body: VmClone) => api<TaskAccepted>('POST', `/vms/${id}/actions/clone`, { body }),
  migrate: (id: string, body: Partial<VmMigrate>) => api<TaskAccepted>('POST', `/vms/${id}/actions/migrate`, { body }),
  /** All disks, or those with the volumes `volumeIds`. */
  moveDisks: (id: string, poolId: string, volumeIds?: readonly string[]) =>
    api<TaskAccepted>('POST', `/vms/${id}/actions/move-disks`, { body: { poolId, ...(volumeIds && { volumeIds }) } }),
  act: (id: string, action: VmAction) => api<TaskAccepted>('POST', `/vms/${id}/actions/${action}`),
  /** `etag` is that of the displayed VM. */
  update: (id: string, body: VmUpdate, etag: string) => api<Vm>('PATCH', `/vms/${id}`, { body, ifMatch: etag }),
  /** The user has named the VM to delete, whatever its current settings: any ETag is accepted. */
  delete: (id: string, deleteVolumes: boolean) =>
    api<TaskAccepted>('DELETE', `/vms/${id}`, { query: { deleteVolumes }, ifMatch: '*' }),
  addDisk: (id: string, body: DiskRequest) => api<TaskAccepted>('POST', `/vms/${id}/disks`, { body }),
  removeDisk: (id: string, diskId: string, deleteVolume: boolean) =>
    api<unknown>('DELETE', `/vms/${id}/disks/${diskId}`, { query: { deleteVolume } }),
  updateDisk: (id: string, diskId: string, body: Partial<Pick<VmDisk, 'limits' | 'bus'>>) =>
    api<unknown>('PATCH', `/vms/${id}/disks/${diskId}`, { body }),
  prepareVirtio: (id: string, driversImageId: string | undefined) =>
    api<TaskAccepted>('POST', `/vms/${id}/actions/prepare-virtio`, { body: { driversImageId } }),
  switchToVirtio: (id: string) => api<TaskAccepted>('POST', `/vms/${id}/actions/switch-to-virtio`),
  undoVirtio: (id: string, snapshotId: string) =>
    api<Vm>('POST', `/vms/${id}/actions/undo-virtio`, { body: { snapshotId } }),
  addNic: (id: string, body: NicRequest) => api<unknown>('POST', `/vms/${id}/nics`, { body }),
  updateNic: (id: string, nicId: string, body: Partial<Pick<VmNic, 'networkId' | 'connected' | 'model'>>) =>
    api<unknown>('PATCH', `/vms/${id}/nics/${nicId}`, { body }),
  removeNic: (id: string, nicId: string) => api<unknown>('DELETE', `/vms/${id}/nics/${nicId}`),
}

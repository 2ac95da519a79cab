import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { NewDisk, NewNic, VmDiskUpdate, VmNicUpdate } from '../../model/vms/device-config.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { VirtioPrepare, VirtioUndo } from './virtio.schema.ts'
import { prepareVirtio, switchToVirtio, undoVirtio, type VirtioSnapshots } from './virtio.ts'
import { addDisk, addNic, removeDisk, removeNic, updateDisk, updateNic } from './vm.devices.ts'

type Context = PowerContext & Pick<VmContext, 'view' | 'powerOf' | 'presets' | 'edit'>

/** A VM with the revision of its config, the source of its ETag. */
export interface VmWithRevision {
  vm: Vm
  revision: number
}

/** Use cases of the disks and network adapters of a VM. */
export interface DeviceService {
  addDisk(id: string, disk: NewDisk, by: Requestor): Promise<Task>
  removeDisk(id: string, diskId: string, deleteVolume: boolean, by: Requestor): Promise<Task>
  updateDisk(id: string, diskId: string, change: VmDiskUpdate, by?: Requestor): Promise<VmWithRevision>
  addNic(id: string, nic: NewNic): Promise<VmWithRevision>
  updateNic(id: string, nicId: string, change: VmNicUpdate): Promise<VmWithRevision>
  removeNic(id: string, nicId: string): Promise<VmWithRevision>
  prepareVirtio(id: string, wanted: VirtioPrepare, by: Requestor): Promise<Task>
  switchToVirtio(id: string, by: Requestor): Promise<Task>
  undoVirtio(id: string, wanted: VirtioUndo): Promise<VmWithRevision>
}

export function createDeviceService(
  context: Context,
  snapshots: VirtioSnapshots,
  shutdownMs: number | undefined,
): DeviceService {
  const { require } = context
  const after = async (id: string, change: Promise<unknown>): Promise<VmWithRevision> => {
    await change
    const record = require(id)
    return { vm: context.view(record), revision: record.revision }
  }
  return {
    addDisk: async (id, disk, by) => await addDisk(context, require(id), disk, by),
    removeDisk: async (id, diskId, deleteVolume, by) =>
      await removeDisk(context, require(id), diskId, deleteVolume, by),
    updateDisk: async (id, diskId, change, by = BY_THE_SERVICE) =>
      await after(id, updateDisk(context, require(id), diskId, change, by)),
    addNic: async (id, nic) => await after(id, addNic(context, require(id), nic)),
    updateNic: async (id, nicId, change) => await after(id, updateNic(context, require(id), nicId, change)),
    removeNic: async (id, nicId) => await after(id, removeNic(context, require(id), nicId)),
    prepareVirtio: async (id, wanted, by) => await prepareVirtio(context, require(id), wanted, by),
    switchToVirtio: async (id, by) => await switchToVirtio(context, snapshots, require(id), by, shutdownMs),
    undoVirtio: async (id, wanted) => await after(id, undoVirtio(context, snapshots, require(id), wanted)),
  }
}

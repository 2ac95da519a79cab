import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { DiskBus, NicModel, StoredBus, StoredModel } from '../../model/vms/devices.schema.ts'

/** Disk buses and adapter models. Pure, and shared with the UI. */

interface Bus {
  label: string
  /** Disks can be added and removed while the VM runs. */
  hotPlug: boolean
  /** Debian's UEFI firmware has a driver for it. */
  bootsWithUefi: boolean
}

export const BUSES: Record<DiskBus, Bus> = {
  virtio: { label: 'VirtIO', hotPlug: true, bootsWithUefi: true },
  scsi: { label: 'VirtIO SCSI', hotPlug: true, bootsWithUefi: true },
  sata: { label: 'SATA', hotPlug: false, bootsWithUefi: true },
  nvme: { label: 'NVMe', hotPlug: false, bootsWithUefi: true },
  pvscsi: { label: 'VMware PVSCSI', hotPlug: false, bootsWithUefi: false },
  'lsi-sas': { label: 'LSI Logic SAS', hotPlug: false, bootsWithUefi: false },
  'lsi-parallel': { label: 'LSI 53C895A', hotPlug: false, bootsWithUefi: false },
}

export const NIC_MODELS: Record<NicModel, { label: string }> = {
  virtio: { label: 'VirtIO' },
  e1000e: { label: 'Intel e1000e' },
  e1000: { label: 'Intel e1000' },
  vmxnet3: { label: 'VMware vmxnet3' },
}

export const storedBus = (bus: DiskBus): StoredBus =>
  bus === 'virtio' || bus === 'sata' || bus === 'scsi' ? { bus } : { bus: 'scsi', controller: bus }

export const busOf = ({ bus, controller }: StoredBus): DiskBus => controller ?? bus

export const storedModel = (model: NicModel): StoredModel =>
  model === 'virtio' || model === 'e1000e' ? { model } : { model: 'e1000e', emulates: model }

export const modelOf = ({ model, emulates }: StoredModel): NicModel => emulates ?? model

export const withBus = <Disk extends StoredBus>({ controller: _, ...disk }: Disk, bus: DiskBus) => ({
  ...disk,
  ...storedBus(bus),
})

export const withModel = <Nic extends StoredModel>({ emulates: _, ...nic }: Nic, model: NicModel) => ({
  ...nic,
  ...storedModel(model),
})

export interface Booting {
  firmware: 'uefi' | 'bios'
  bootOrder: readonly string[]
}

/** Why a VM would not find its first disk, which is on `bus`; undefined when it would, or does not boot from disks. */
export function whyUefiCannotBoot({ firmware, bootOrder }: Booting, bus: DiskBus | undefined): string | undefined {
  if (firmware !== 'uefi' || bus === undefined || BUSES[bus].bootsWithUefi || !bootOrder.includes('disk'))
    return undefined
  return `UEFI firmware cannot boot from ${BUSES[bus].label}. Put the first disk on VirtIO, SATA or NVMe, or use BIOS firmware.`
}

/** Why a VM cannot have disks on these buses, in this order. */
export function whyNotTheseBuses(vm: Booting, buses: readonly DiskBus[]): string | undefined {
  if (buses.filter(bus => bus === 'nvme').length > LIMITS.nvmeDisks)
    return `A VM has at most ${LIMITS.nvmeDisks} NVMe disks. Choose another bus for the others.`
  return whyUefiCannotBoot(vm, buses[0])
}

/** Why a disk on `bus` cannot be added to a VM that is on, or removed from it. */
export const whyNoHotPlug = (bus: DiskBus): string | undefined =>
  BUSES[bus].hotPlug
    ? undefined
    : `${BUSES[bus].label} disks cannot be added or removed while the VM is on. Shut it down first.`

import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { DiskBus, NicModel } from '../../model/vms/devices.schema.ts'
import { BUSES } from '../devices/devices.rules.ts'
import type { Guest, SourceBus, SourceNic, SourceVm } from './source.rules.ts'

/** The disk buses and adapter models for the first start: those that the guest has drivers for. */

const FOREIGN_BUSES = {
  'lsi-logic': 'LSI Logic Parallel',
  buslogic: 'BusLogic',
  megaraid: 'MegaRAID SAS',
  ide: 'IDE',
  unknown: 'an unspecified controller',
}

const isProvided = (bus: SourceBus): bus is DiskBus => bus in BUSES
export const busLabel = (bus: SourceBus): string => (isProvided(bus) ? BUSES[bus].label : FOREIGN_BUSES[bus])

type Machine = Pick<SourceVm, 'guest' | 'firmware' | 'isOwnExport'>

function busFor(bus: SourceBus, { guest, firmware, isOwnExport }: Machine, bootBus: SourceBus): DiskBus {
  if (bus === 'virtio' || bus === 'scsi') return bus
  if (guest.hasAllDrivers && !guest.lacksVirtio && !isOwnExport) return 'virtio'
  if (!isProvided(bus) || (guest.type === 'windows' && !isOwnExport && !guest.lacksAhci)) return 'sata'
  // Disks that shared a controller with the boot disk stay with it, and so keep their order.
  return firmware === 'uefi' && bus === bootBus && !BUSES[bus].bootsWithUefi ? 'sata' : bus
}

export function busesFor(machine: Machine, sources: readonly SourceBus[]): DiskBus[] {
  const buses = sources.map(bus => busFor(bus, machine, sources[0] ?? bus))
  let nvme = 0
  return buses.map(bus => (bus === 'nvme' && ++nvme > LIMITS.nvmeDisks ? 'sata' : bus))
}

export function modelFor({ model, modelLabel = '' }: SourceNic, guest: Guest, isOwnExport: boolean): NicModel {
  const isKnown = model !== 'other' && model !== 'unknown'
  if (model === 'virtio' || (isOwnExport && isKnown)) return model
  if (guest.hasAllDrivers && !guest.lacksVirtio) return 'virtio'
  const isOld = guest.lacksE1000e || (model === 'other' && !/SR-IOV|RDMA/.test(modelLabel))
  const intel = isOld && model !== 'e1000e' ? 'e1000' : 'e1000e'
  // The driver for vmxnet3 belongs to VMware Tools.
  if (guest.type === 'windows') return model === 'e1000' ? model : intel
  if (isKnown) return model
  if (guest.lacksVirtio) return 'e1000'
  return guest.type === 'linux' && !guest.lacksE1000e ? 'virtio' : intel
}

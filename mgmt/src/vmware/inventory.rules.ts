import { guestNamed, OTHER, UEFI_32_BIT } from '../vms/import/guest.rules.ts'
import {
  macFrom,
  type Notes,
  type SourceVm,
  traitsOfMode,
  vmwareModel,
  vmwareSerial,
  vmwareSlot,
} from '../vms/import/source.rules.ts'
import { vmwareIdentity } from '../vms/import/vmware-identity.rules.ts'
import type { InventoryVm } from './inventory.schema.ts'

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

const is32Bit = ({ guestId }: InventoryVm) => guestId !== '' && !/64|vmkernel|esx/i.test(guestId)

/** The VM as the import knows it. Disks and adapters keep their order, and networks are named by `networkName`. */
export function sourceVmOf(vm: InventoryVm, networkName: (ref: string) => string = ref => ref): SourceVm {
  const notes: Notes = { omitted: [...vm.otherDevices], changed: [], actions: [] }
  // VMware Tools know what is installed. The configured guest OS often dates from before an upgrade.
  const guest = guestNamed([vm.guestName, vm.guestId], notes) ?? OTHER
  if (vm.firmware === 'uefi' && is32Bit(vm)) notes.actions.push(UEFI_32_BIT)
  const uuid = vm.uuid?.toLowerCase().match(UUID)?.[0]
  return {
    name: vm.name,
    description: vm.notes,
    guest,
    isOwnExport: false,
    cpus: vm.cpus,
    sockets: vm.cpus / (vm.coresPerSocket || 1),
    threads: 1,
    memoryMiB: vm.memoryMiB,
    firmware: vm.firmware,
    secureBoot: vm.secureBoot,
    tpm: vm.tpm,
    bootOrder: ['disk', 'cdrom'],
    disks: vm.disks.map(({ path, sizeBytes, bus, mode, uuid }) => ({
      file: { name: path },
      sizeBytes,
      unitBytes: 1,
      bus,
      traits: traitsOfMode(mode),
      serial: vm.showsDiskUuids ? vmwareSerial(uuid, bus) : undefined,
    })),
    cds: [],
    nics: vm.nics.map(({ networkRef, model, mac, startsConnected, pciSlot }) => ({
      network: networkRef === null ? '' : networkName(networkRef),
      ...(model === '' ? { model: 'unknown' } : vmwareModel(model)),
      mac: macFrom(mac ?? undefined),
      connected: startsConnected,
      pciSlot: vmwareSlot(pciSlot),
    })),
    identity: uuid === undefined ? {} : vmwareIdentity(uuid, vm.hardwareVersion ?? undefined, guest),
    tags: vm.tags,
    deploymentOptions: [],
    deploymentOption: null,
    otherFiles: [],
    notes,
  }
}

/** The data on each disk. Disks that do not report it share what the VM uses, by their size, or else count as full. */
export function usedBytesOfDisks({ disks, usedBytes }: InventoryVm): number[] {
  const reported = disks.reduce((sum, disk) => sum + (disk.usedBytes ?? 0), 0)
  const unreported = disks.reduce((sum, disk) => sum + (disk.usedBytes === null ? disk.sizeBytes : 0), 0)
  const fraction = usedBytes === null || unreported === 0 ? 1 : Math.max(0, usedBytes - reported) / unreported
  return disks.map(disk => Math.min(disk.sizeBytes, Math.round(disk.usedBytes ?? disk.sizeBytes * fraction)))
}

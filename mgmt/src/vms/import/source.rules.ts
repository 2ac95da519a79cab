import { ApiError } from '../../core/api/errors.ts'
import type { DiskBus, Identity, NicModel } from '../../model/vms/devices.schema.ts'
import type { GuestType, VmConfig } from '../../model/vms/vm.schema.ts'
import type { OvaSettings } from '../ovf/settings.schema.ts'
import type { DeploymentOption } from './import.schema.ts'

/** A VM as another product describes it, before anything is decided about it. */

/** Includes controllers and models that QEMU's Q35 machine cannot provide. */
export type SourceBus = DiskBus | 'lsi-logic' | 'buslogic' | 'megaraid' | 'ide' | 'unknown'
export type SourceModel = NicModel | 'other' | 'unknown'

export interface SourceFile {
  name: string
  /**
   * It is stored as `name.000000000`, `name.000000001` …; 0 when the descriptor does not specify the number of chunks.
   */
  chunks?: number
  /** The size of each chunk but the last. */
  chunkBytes?: number
}

/** How a disk differed from the ordinary disks that a VM has here. */
export type DiskTrait = 'non-persistent' | 'independent' | 'shared' | 'read-only'

/** VMware's disk modes, such as `independent-nonpersistent`; its API writes them with an underscore. */
export function traitsOfMode(mode = ''): DiskTrait[] {
  if (/nonpersistent|undoable|append/i.test(mode)) return ['non-persistent']
  return /independent/i.test(mode) ? ['independent'] : []
}

export interface SourceDisk {
  /** Null for an empty disk. */
  file: SourceFile | null
  /** 0 when only the file has the size. */
  sizeBytes: number
  /** What `sizeBytes` may be rounded to. */
  unitBytes: number
  bus: SourceBus
  traits?: DiskTrait[]
  /** The serial number that the guest saw. */
  serial?: string | undefined
}

/** With `disk.EnableUUID`, VMware presents the UUID of a SCSI disk as its serial number. */
export function vmwareSerial(uuid: string | null | undefined, bus: SourceBus): string | undefined {
  const digits = (uuid ?? '').toLowerCase().replace(/[\s-]/g, '')
  return /^[0-9a-f]{32}$/.test(digits) && !['sata', 'nvme', 'ide'].includes(bus) ? digits : undefined
}

export interface SourceNic {
  network: string
  /** What tells different networks of the same name apart. */
  networkDetail?: string | undefined
  model: SourceModel
  /** What an adapter of the model `other` is. */
  modelLabel?: string
  mac: string | undefined
  connected: boolean
  /** The slot that the guest saw. */
  pciSlot?: number | undefined
}

/** From VMware's `pciSlotNumber`, whose bits from the tenth on are the function of a bridge: 1184 is `ens161`. */
export function vmwareSlot(stated: string | number | null | undefined): number | undefined {
  const number = Number(stated)
  return Number.isInteger(number) && number > 0 && number < 8192 ? (number % 1024) + (number >> 10) : undefined
}

const VMWARE_ADAPTERS: readonly [RegExp, string][] = [
  [/sr-?iov/i, 'an SR-IOV passthrough adapter'],
  [/vrdma/i, 'a PVRDMA adapter'],
  [/vlance|pcnet/i, 'AMD PCnet'],
]

/** An adapter by its name in a .vmx file, an OVF or VMware's API. */
export function vmwareModel(name: string): Pick<SourceNic, 'model' | 'modelLabel'> {
  const modelLabel = VMWARE_ADAPTERS.find(([pattern]) => pattern.test(name))?.[1]
  const model = (['vmxnet3', 'e1000e', 'e1000'] as const).find(each => name.toLowerCase().includes(each))
  return model && !modelLabel ? { model } : { model: 'other', modelLabel: modelLabel ?? `"${short(name, 40)}"` }
}

export interface Guest {
  type: GuestType
  /** Debian and Ubuntu put all storage drivers into their initramfs; others only those in use. */
  hasAllDrivers: boolean
  /** It is older than SATA controllers (AHCI), or than that network adapter. */
  lacksAhci?: true
  lacksE1000e?: true
  /** It is older than VirtIO 1.0 (Linux 4.0), the only version that VMs have here. */
  lacksVirtio?: true
}

export interface SourceVm {
  name: string
  description: string
  guest: Guest
  /** An export of this product: its guest ran on exactly this hardware. */
  isOwnExport: boolean
  settings?: OvaSettings
  cpus: number
  sockets: number
  threads: number
  memoryMiB: number
  firmware: VmConfig['firmware']
  secureBoot: boolean
  tpm: boolean
  bootOrder: VmConfig['bootOrder']
  /** The boot disk comes first. */
  disks: SourceDisk[]
  /** The UUIDs in the descriptors of its disks are their serial numbers. */
  showsDiskUuids?: boolean
  cds: SourceFile[]
  nics: SourceNic[]
  identity: Identity
  tags: string[]
  deploymentOptions: DeploymentOption[]
  deploymentOption: string | null
  /** Files that are neither disks nor CDs of this VM, and are accounted for. */
  otherFiles: string[]
  notes: Notes
}

/** Notes that a parser collects for the user. */
export interface Notes {
  /** Names of devices and settings that are not imported. */
  omitted: string[]
  changed: string[]
  actions: string[]
}

export const refused = (reason: string) => new ApiError('verification_failed', reason)

/** Text from a descriptor, short enough for a message. */
export const short = (text: string, length = 80): string =>
  text.length > length ? `${text.slice(0, length - 1)}…` : text

const MAX_LISTED = 20

/** Unique names, truncated to a readable number. */
export function listed(names: readonly string[], length?: number): string {
  const all = [...new Set(names)]
  const shown = all.slice(0, MAX_LISTED).map(name => short(name, length))
  return `${shown.join(', ')}${all.length > MAX_LISTED ? ` and ${all.length - MAX_LISTED} more` : ''}`
}

/** A unicast MAC address with colons, dashes or no separators; undefined for anything else. */
export function macFrom(text: string | undefined): string | undefined {
  const digits = (text ?? '').toLowerCase().replace(/[:.-]/g, '')
  const isUsable = /^[0-9a-f][02468ace][0-9a-f]{10}$/.test(digits) && !/^0+$/.test(digits)
  return isUsable ? digits.match(/../g)?.join(':') : undefined
}

/** Moves the disk that the VM boots from to the front, where the firmware looks for it. */
export function bootDiskFirst<T>(disks: readonly T[], index: number, notes: Notes): T[] {
  if (index <= 0) return [...disks]
  notes.changed.push(`Disk ${index + 1} becomes the first disk, because the VM boots from it.`)
  return [...disks.slice(index, index + 1), ...disks.toSpliced(index, 1)]
}

export const percentDecoded = (text: string): string => {
  try {
    return decodeURIComponent(text)
  } catch {
    // A literal "%".
    return text
  }
}

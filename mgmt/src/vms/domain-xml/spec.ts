import { attribute, type El, elements, find } from '../../core/lib/xml.ts'
import type { BootDevice, VmConfig } from '../../model/vms/vm.schema.ts'
import { chosenOptions, type Options, withPresets } from '../hardware/hardware.rules.ts'
import type { VmSpec } from '../vm.driver.ts'

export type Disk = VmSpec['disks'][number]
export type Nic = VmSpec['nics'][number]
export type Boot = (typeof BootDevice.options)[number]

/** The part of a VM that its libvirt definition contains. Two equal ones are the same hardware for a guest. */
export interface Hardware
  extends Pick<VmConfig, 'guestType' | 'cpus' | 'memoryMiB' | 'firmware' | 'hardwareVirtualisation'> {
  /** The maximum that it can have without a restart. */
  maxCpus: number
  maxMemoryMiB: number
  /** Only values that differ from the presets. */
  options: Partial<Options>
  /** Types of devices to boot from, only those that the VM has. */
  bootOrder: Boot[]
  /** Only of a running VM. */
  hasAddedMemory?: true
  disks: Disk[]
  cdromPath: string | null
  driversPath: string | null
  /** A second CD, which cloud-init reads. */
  hasSeed: boolean
  nics: Nic[]
  /** The features that libvirt lists for the named CPU model of a running VM. */
  cpuFeatures?: string[]
  /** The control group of its resource pool. */
  partition?: string
}

/** Empty limits are the same as none. */
const withoutEmpty = ({ limits = {}, ...disk }: Disk): Disk =>
  Object.keys(limits).length === 0 ? disk : { ...disk, limits }

/** The hardware that `spec` requires. */
export function hardwareOf(spec: VmSpec): Hardware {
  const { guestType, cpus, memoryMiB, firmware, hardwareVirtualisation, bootOrder } = spec.config
  const { maxCpus = cpus, maxMemoryMiB = memoryMiB } = spec.config
  // BIOS firmware does not support Secure Boot, whatever was chosen for UEFI.
  const options = chosenOptions({ ...spec.config, ...(firmware === 'bios' && { secureBoot: false }) })
  const { sockets, threads } = withPresets(options)
  /** The topology has no partial sockets or cores. */
  const step = sockets * threads
  const has: Record<Boot, boolean> = { disk: spec.disks.length > 0, cdrom: true, network: spec.nics.length > 0 }
  return {
    guestType,
    cpus,
    memoryMiB,
    maxCpus: Math.ceil(Math.max(cpus, maxCpus) / step) * step,
    maxMemoryMiB: Math.max(memoryMiB, maxMemoryMiB),
    options,
    firmware,
    hardwareVirtualisation,
    bootOrder: [...new Set(bootOrder)].filter(kind => has[kind]),
    disks: spec.disks.map(withoutEmpty),
    cdromPath: spec.cdromPath,
    driversPath: spec.driversPath ?? null,
    hasSeed: spec.config.cloudInit !== undefined,
    nics: spec.nics,
    ...(spec.partition && { partition: spec.partition }),
  }
}

/** A substitute name for a domain whose name is still used by another one. */
export const uniqueName = ({ id, name }: Pick<VmSpec, 'id' | 'name'>): string => `${name}-${id.slice(-8)}`

/** Namespace of our element in a domain's metadata; a domain that has it was defined by us. */
export const METADATA_NAMESPACE = 'https://limiquantix.org/xmlns/vm/1'

/** Our element in the metadata. */
export const ownMetadata = (root: El): El | undefined =>
  elements(find(root, 'metadata')).find(each => Object.values(each.attributes).includes(METADATA_NAMESPACE))

/** Aliases of devices, which libvirt keeps for us (it requires the prefix `ua-`). They identify a device later. */
export const alias = {
  disk: (diskId: string) => `ua-disk-${diskId}`,
  nic: (nicId: string) => `ua-nic-${nicId}`,
  controller: (kind: string, number: string) => `ua-${kind}-${number}`,
  cdrom: 'ua-cdrom',
  drivers: 'ua-drivers',
  seed: 'ua-cloud-init',
  setupCd: 'ua-windows-setup',
  serial: 'ua-serial',
}

export const aliasOf = (device: El | undefined): string => attribute(find(device, 'alias'), 'name') ?? ''

/**
 * Files of a VM outside the pool, named by its id so that a new VM never finds those of an old one. They are in
 * directories that the service may write to, so that it can create and delete them.
 */
export const files = {
  serialSocket: (vmId: string) => `/run/limiquantix/serial/${vmId}`,
  /** On tmpfs: it exists only after the service has started the VMs with autostart. */
  bootMark: '/run/limiquantix/vms-started',
  serialLog: (vmId: string) => `/var/lib/limiquantix/serial/${vmId}.log`,
  /** CD for cloud-init. It is generated from the record together with each definition. */
  seed: (vmId: string) => `/var/lib/limiquantix/seeds/${vmId}.iso`,
  ignition: (vmId: string) => `/var/lib/limiquantix/seeds/${vmId}.ign`,
  setupCd: (vmId: string) => `/var/lib/limiquantix/seeds/${vmId}-windows.iso`,
  tpmState: (vmId: string) => `/var/lib/libvirt/swtpm/${vmId}/tpm2/tpm2-00.permall`,
  /** For live migration. QEMU may open sockets there (share/limiquantix/apparmor/guest). */
  moveSockets: (vmId: string) => `/run/limiquantix/migrate/libvirt-${vmId}`,
  uefiVariables: (vmId: string) => `/var/lib/libvirt/qemu/nvram/${vmId}_VARS.fd`,
}

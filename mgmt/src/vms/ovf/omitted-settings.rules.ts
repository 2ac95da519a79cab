import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { CARRIED } from './settings.schema.ts'

/** The settings of a VM that an OVA does not bring back. Pure, and shared with the UI. */

/** Those that the OVF itself describes, or that an import creates. */
type Described =
  | ('description' | 'guestType' | 'cpus' | 'sockets' | 'threads' | 'memoryMiB' | 'firmware' | 'secureBoot' | 'tpm')
  | ('disks' | 'nics' | 'tags' | 'biosUuid' | 'serialNumber' | 'generationId')

/** They belong to this installation, contain secrets, or are privileges. A new setting has to be placed to compile. */
const OMITTED: Record<Exclude<keyof VmConfig, Described | keyof typeof CARRIED>, string> = {
  cdromImageId: 'inserted CDs',
  driversImageId: 'inserted CDs',
  cloudInit: 'cloud-init settings (the guest keeps what it has applied)',
  customisation: 'the pending customisation',
  folderId: 'folder',
  resourcePoolId: 'resource pool',
  syncClock: "the setting for the guest's clock",
  startOrder: 'start order',
  minMemoryMiB: 'minimum memory',
  cpuPriority: 'CPU priority',
  cpuLimitCeiling: 'the binding of members to its limits',
  pinnedCpus: 'CPU pinning',
  hugePages: 'huge pages',
  usbDevices: 'USB devices',
  pciDevices: 'PCI devices',
}

type Config = { [Key in keyof typeof OMITTED]?: unknown } & {
  disks: readonly { attached?: boolean | undefined }[]
  nics: readonly {
    addresses?: readonly string[] | undefined
    fixedAddress?: string | undefined
    allowMacSpoofing?: boolean | undefined
  }[]
}

const isSet = (value: unknown) => (Array.isArray(value) ? value.length > 0 : Boolean(value) && value !== 'normal')

/** Of a stored or a shown config. */
export function omittedFromOva(config: Config): string[] {
  const values = new Map<string, unknown>(Object.entries({ ...config, syncClock: config.syncClock === false }))
  const names = Object.entries(OMITTED).flatMap(([key, name]) => (isSet(values.get(key)) ? name : []))
  if (config.nics.some(nic => isSet(nic.addresses) || nic.fixedAddress)) names.push('addresses of network adapters')
  if (config.nics.some(nic => nic.allowMacSpoofing)) names.push('that MAC spoofing is allowed')
  if (config.disks.some(disk => disk.attached)) names.push('that attached volumes outlive the VM')
  return [...new Set(names)]
}

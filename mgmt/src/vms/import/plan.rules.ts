import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { DiskBus, Identity, NicModel } from '../../model/vms/devices.schema.ts'
import { uniqueTags } from '../../model/vms/tags.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import { bytesOfChain, type Chain } from './chain.rules.ts'
import { type Contents, contentsOf } from './contents.rules.ts'
import { busesFor, modelFor } from './devices.rules.ts'
import type { ImportChoices } from './import.schema.ts'
import { nameFrom } from './name.rules.ts'
import { type NamedNic, withDistinctNetworks } from './networks.rules.ts'
import { type Guest, type SourceDisk, type SourceFile, type SourceVm, vmwareSerial } from './source.rules.ts'

/** The VM that an import creates. The preview and the import itself both follow this. */
export interface ImportPlan extends Pick<VmConfig, 'description' | 'cpus' | 'memoryMiB' | 'firmware' | 'tags'> {
  source: SourceVm
  name: string
  guest: Guest
  sockets: number
  threads: number
  secureBoot: boolean
  identity: Identity
  disks: { source: SourceDisk; bus: DiskBus; chain: Chain | undefined; serial: string | undefined }[]
  /** The user has chosen the bus, and is responsible for its driver. */
  isBusChosen: boolean
  cds: SourceFile[]
  /** Without `networkId` an adapter is left out; without `mac` it gets a new address. */
  nics: {
    source: NamedNic
    model: NicModel
    networkId: string | undefined
    mac: string | undefined
    pciSlot: number | undefined
  }[]
  files: Contents
}

const MAX_DESCRIPTION = 2000
const CD_DRIVES = 2
const DEFAULT_MEMORY_MIB = 1024

const within = (value: number, { min, max }: { min: number; max: number }) =>
  Math.min(max, Math.max(min, Math.ceil(value)))

/** The source's topology, or the nearest one that divides `cpus`. */
function topologyOf(source: SourceVm, cpus: number): Pick<ImportPlan, 'sockets' | 'threads'> {
  const threads = source.threads === LIMITS.threads && cpus % LIMITS.threads === 0 ? LIMITS.threads : 1
  let sockets = within(Math.floor(source.sockets) || 1, { min: 1, max: LIMITS.sockets })
  while (cpus % (sockets * threads) !== 0) sockets--
  return { sockets, threads }
}

/**
 * `descriptor` has the files of an upload.
 */
export function planSource(
  source: SourceVm,
  choices: ImportChoices,
  descriptor: Partial<VmDescriptor> = {},
): ImportPlan {
  const { guestType = source.guest.type, firmware = source.firmware } = choices
  const guest = guestType === source.guest.type ? source.guest : { type: guestType, hasAllDrivers: false }
  const cpus = choices.cpus ?? within(source.cpus || 1, LIMITS.cpus)
  const buses = busesFor(
    { ...source, guest, firmware },
    source.disks.map(({ bus }) => bus),
  )
  const networks = new Map(Object.entries(choices.networks))
  const macs = new Set<string | undefined>()
  const slots = new Set<number | undefined>()
  const cds = source.cds.slice(0, CD_DRIVES)
  const files = contentsOf(source, cds, descriptor)
  return {
    source,
    name: choices.name ?? nameFrom(source.name),
    description: source.description.trim().slice(0, MAX_DESCRIPTION),
    guest,
    cpus,
    ...topologyOf(source, cpus),
    memoryMiB: choices.memoryMiB ?? within(source.memoryMiB || DEFAULT_MEMORY_MIB, LIMITS.memoryMiB),
    firmware,
    secureBoot: source.secureBoot && firmware === 'uefi',
    identity: choices.keepBiosUuid ? source.identity : {},
    tags: uniqueTags(source.tags)
      .filter(tag => tag.length <= LIMITS.tags.length)
      .slice(0, LIMITS.tags.max),
    disks: source.disks.map((disk, index) => {
      const chain = files.chains[index]
      const sizeBytes = disk.sizeBytes || bytesOfChain(chain ?? [])
      const uuid = source.showsDiskUuids ? chain?.find(layer => layer.uuid)?.uuid : undefined
      const seen = disk.serial ?? vmwareSerial(uuid, disk.bus)
      const serial = choices.keepBiosUuid ? seen : undefined
      // VirtIO SCSI has room for the whole serial number.
      const bus = serial && buses[index] === 'virtio' && !source.isOwnExport ? 'scsi' : buses[index]
      return { source: { ...disk, sizeBytes, serial: seen }, bus: choices.diskBus ?? bus ?? 'sata', chain, serial }
    }),
    isBusChosen: choices.diskBus !== undefined,
    cds,
    nics: withDistinctNetworks(source.nics).map(nic => {
      const networkId = networks.get(nic.network) ?? networks.get(nic.commonName)
      const mac = choices.keepMacAddresses && networkId !== undefined && !macs.has(nic.mac) ? nic.mac : undefined
      macs.add(mac)
      const pciSlot = guest.type === 'linux' && !slots.has(nic.pciSlot) ? nic.pciSlot : undefined
      slots.add(pciSlot)
      return {
        source: nic,
        model: choices.nicModel ?? modelFor(nic, guest, source.isOwnExport),
        networkId,
        mac,
        pciSlot,
      }
    }),
    files,
  }
}

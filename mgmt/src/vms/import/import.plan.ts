import { ApiError } from '../../core/api/errors.ts'
import { SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import type { VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import { storedBus, storedModel } from '../devices/devices.rules.ts'
import type { DiskBus, Identity, NicModel } from '../devices/devices.schema.ts'
import { LIMITS } from '../hardware/limits.rules.ts'
import { parseOvf } from '../ovf/ovf.rules.ts'
import { parseQemuServer } from '../proxmox/qemu-server.rules.ts'
import type { VmConfig } from '../vm.schema.ts'
import { busesFor, modelFor } from './devices.rules.ts'
import { fileFinder } from './files.rules.ts'
import type { ImportChoices } from './import.schema.ts'
import type { Guest, SourceDisk, SourceFile, SourceNic, SourceVm } from './source.rules.ts'

/** The VM that an import creates. The preview and the import itself both follow this. */
export interface ImportPlan extends Pick<VmConfig, 'description' | 'cpus' | 'memoryMiB' | 'firmware' | 'tags'> {
  source: SourceVm
  name: string
  guest: Guest
  sockets: number
  threads: number
  secureBoot: boolean
  identity: Identity
  disks: { source: SourceDisk; bus: DiskBus }[]
  cds: SourceFile[]
  /** Without `networkId` an adapter is left out; without `mac` it gets a new address. */
  nics: { source: SourceNic; model: NicModel; networkId: string | undefined; mac: string | undefined }[]
  /** Files of the archive: those that are needed, those that it lacks, and those that nothing refers to. */
  files: { needed: string[]; missingDisks: string[]; missingCds: string[]; surplus: string[] }
}

const MAX_DESCRIPTION = 2000
const CD_DRIVES = 2
const DEFAULT_MEMORY_MIB = 1024

/** Letters that Unicode does not decompose. */
const LETTERS: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  Æ: 'Ae',
  œ: 'oe',
  Œ: 'Oe',
  ø: 'o',
  Ø: 'O',
  ł: 'l',
  Ł: 'L',
  đ: 'd',
  Đ: 'D',
  ð: 'd',
  Ð: 'D',
  þ: 'th',
  Þ: 'Th',
  ı: 'i',
}

const nameFrom = (name: string) =>
  name
    .slice(0, 255)
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    // vCenter escapes / \ and % in names.
    .replace(/%(2f|5c|25)/gi, ' ')
    .replace(/[^ -~]/g, letter => LETTERS[letter] ?? ' ')
    .replace(/-*[^A-Za-z0-9._-][^A-Za-z0-9._]*/g, '-')
    .replace(/^[^A-Za-z0-9]+/, '')
    .slice(0, 63)
    .replace(/-+$/, '') || 'imported'

const within = (value: number, { min, max }: { min: number; max: number }) =>
  Math.min(max, Math.max(min, Math.ceil(value)))

/** The source's topology, or the nearest one that divides `cpus`. */
function topologyOf(source: SourceVm, cpus: number): Pick<ImportPlan, 'sockets' | 'threads'> {
  const threads = source.threads === LIMITS.threads && cpus % LIMITS.threads === 0 ? LIMITS.threads : 1
  let sockets = within(Math.floor(source.sockets) || 1, { min: 1, max: LIMITS.sockets })
  while (cpus % (sockets * threads) !== 0) sockets--
  return { sockets, threads }
}

function filesOf(
  source: SourceVm,
  cds: readonly SourceFile[],
  available: readonly string[] | undefined,
): ImportPlan['files'] {
  const disks = source.disks.flatMap(({ file }) => file ?? [])
  const nameOf = ({ name }: SourceFile) => name
  if (available === undefined)
    return { needed: [...disks, ...cds].map(nameOf), missingDisks: [], missingCds: [], surplus: [] }
  const find = fileFinder(available)
  const needed = [...new Set([...disks, ...cds].flatMap(file => find(file) ?? []))]
  const others = new Set(source.otherFiles)
  const isOther = (name: string) => others.has(name) || others.has(name.replace(/\.\d{9}$/, '')) || /\.mf$/i.test(name)
  const taken = new Set(needed)
  const missing = (files: readonly SourceFile[]) => files.filter(file => find(file) === undefined).map(nameOf)
  const surplus = available.filter(name => !taken.has(name) && !isOther(name))
  return { needed, missingDisks: missing(disks), missingCds: missing(cds), surplus }
}

function read({ format, text }: VmDescriptor, deploymentOption: string | undefined): SourceVm {
  if (format === 'ovf') return parseOvf(text, deploymentOption)
  if (deploymentOption === undefined) return parseQemuServer(text)
  throw new ApiError('invalid_request', 'Proxmox backups have no deployment options.', {
    details: { field: 'deploymentOption' },
  })
}

/** At feature level 1, the devices that it chooses are those that every host knows. */
export function planImport(descriptor: VmDescriptor, choices: ImportChoices, level = SUPPORTED_LEVEL): ImportPlan {
  const source = read(descriptor, choices.deploymentOption)
  const { guestType = source.guest.type, firmware = source.firmware } = choices
  const guest = guestType === source.guest.type ? source.guest : { type: guestType, hasAllDrivers: false }
  const cpus = choices.cpus ?? within(source.cpus || 1, LIMITS.cpus)
  const buses = busesFor(
    { ...source, guest, firmware },
    source.disks.map(({ bus }) => bus),
  ).map(bus => (level < 2 && storedBus(bus).controller ? 'sata' : bus))
  const modelOf = (nic: SourceNic): NicModel => {
    const model = modelFor(nic.model, guest, source.isOwnExport)
    return level < 2 ? storedModel(model).model : model
  }
  const networks = new Map(Object.entries(choices.networks))
  const macs = new Set<string | undefined>()
  const cds = source.cds.slice(0, CD_DRIVES)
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
    tags: [...new Set(source.tags)].filter(tag => tag.length <= LIMITS.tags.length).slice(0, LIMITS.tags.max),
    disks: source.disks.map((disk, index) => ({ source: disk, bus: choices.diskBus ?? buses[index] ?? 'sata' })),
    cds,
    nics: source.nics.map(nic => {
      const networkId = networks.get(nic.network)
      const mac = choices.keepMacAddresses && networkId !== undefined && !macs.has(nic.mac) ? nic.mac : undefined
      macs.add(mac)
      return { source: nic, model: choices.nicModel ?? modelOf(nic), networkId, mac }
    }),
    files: filesOf(source, cds, descriptor.files),
  }
}

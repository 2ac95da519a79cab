import { attribute, type El, elements, find } from '../../core/lib/xml.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { DiskBus } from '../../model/vms/devices.schema.ts'
import {
  bootDiskFirst,
  type DiskTrait,
  listed,
  type Notes,
  refused,
  type SourceBus,
  type SourceDisk,
  type SourceFile,
  short,
  traitsOfMode,
  vmwareSerial,
} from '../import/source.rules.ts'
import { isTrue } from './envelope.rules.ts'
import { type Item, isItem, itemFrom, TYPES, unitBytes } from './items.rules.ts'

/** The disks and CDs of an OVF, with their files and controllers. */

const MAX_DISK_BYTES = LIMITS.diskGiB.max * 2 ** 30

/** In the order in which they are tried: `lsilogicsas` also contains `lsilogic`. */
const CONTROLLERS: readonly [RegExp, SourceBus][] = [
  [/virtio[-_]?scsi/i, 'scsi'],
  [/virtualscsi|pvscsi|paravirtual/i, 'pvscsi'],
  [/lsilogicsas|lsisas/i, 'lsi-sas'],
  [/lsilogic/i, 'lsi-logic'],
  [/buslogic/i, 'buslogic'],
  [/nvme/i, 'nvme'],
  [/ahci|sata/i, 'sata'],
  [/virtio/i, 'virtio'],
  [/^ide$/i, 'ide'],
]

export const isController = ({ type }: Item): boolean =>
  type === TYPES.ide || type === TYPES.scsi || type === TYPES.otherController
export const isCdDrive = ({ type }: Item): boolean => type === TYPES.cd || type === TYPES.dvd
/** XenCenter writes storage extents, OVF 2 logical disks, and Hyper-V numbers its disk images like serial ports. */
export const isDiskDrive = ({ type, values }: Item): boolean =>
  [TYPES.disk, TYPES.storageExtent, TYPES.logicalDisk].some(each => each === type) ||
  (type === TYPES.serialPort && /\bdisk\//.test(values.get('hostresource') ?? ''))

/** `ovf:/disk/ID` or `ovf:/file/ID`, with or without scheme and slashes. Early XenCenter uses the id of the item. */
function referenceOf({ values }: Item): { isFile: boolean; id: string; isGuess: boolean } {
  const resource = values.get('hostresource')
  if (resource === undefined) return { isFile: false, id: values.get('instanceid') ?? '', isGuess: true }
  const [, kind, id = resource] = /^(?:ovf:)?\/{0,2}(disk|file)\/(.+)$/s.exec(resource) ?? []
  return { isFile: kind === 'file', id, isGuess: false }
}

function fileFrom(file: El | undefined): SourceFile {
  const name = attribute(file, 'href')?.trim().replace(/^\.\//, '') ?? ''
  if (name === '' || name.length > 255 || /^\/|[\\:]|(^|\/)\.\.\//.test(name)) {
    throw refused(`A disk of this OVF is not among its files${name && `: "${short(name)}" lies outside the package`}.`)
  }
  const chunkBytes = Number(attribute(file, 'chunkSize'))
  if (!(chunkBytes > 0)) return { name }
  return { name, chunks: Math.ceil(Number(attribute(file, 'size')) / chunkBytes) || 0, chunkBytes }
}

function capacityOf(disk: El, properties: ReadonlyMap<string, string>): Pick<SourceDisk, 'sizeBytes' | 'unitBytes'> {
  let capacity = attribute(disk, 'capacity')?.trim() ?? '0'
  // A property of a VM may refer to one of its vApp.
  for (let hops = 0; hops < 3 && capacity.startsWith('${'); hops++) {
    const key = capacity.slice(2, -1)
    capacity = properties.get(key)?.trim() ?? ''
    if (capacity === '')
      throw refused(`The size of a disk is the property "${short(key)}", which has no default in this OVF.`)
  }
  const unit = unitBytes(attribute(disk, 'capacityAllocationUnits'), 1)
  return { sizeBytes: checked(Number(capacity) * unit), unitBytes: unit }
}

function checked(sizeBytes: number): number {
  if (!(sizeBytes >= 0 && sizeBytes <= MAX_DISK_BYTES)) throw refused('A disk of this OVF has an invalid size.')
  return Math.ceil(sizeBytes / 512) * 512
}

function busOf(item: Item, disk: El | undefined, controller: Item | undefined): SourceBus {
  const own = DiskBus.safeParse(item.attributes.bus).data
  if (own !== undefined) return own
  const name = attribute(disk, 'disk-interface') ?? controller?.values.get('resourcesubtype') ?? ''
  return (
    CONTROLLERS.find(([pattern]) => pattern.test(name))?.[1] ?? (controller?.type === TYPES.ide ? 'ide' : 'unknown')
  )
}

function traitsOf({ settings, values }: Item, disk: El | undefined, controller: Item | undefined): DiskTrait[] {
  const sharing = [settings.get('backing.sharing'), controller?.settings.get('sharedBus')]
  const isShared =
    sharing.some(value => /multi|virtual|physical/i.test(value ?? '')) ||
    [attribute(disk, 'shareable'), attribute(disk, 'sharedDisk')].some(isTrue)
  const isReadOnly = [attribute(disk, 'read-only'), values.get('isreadonly')].some(isTrue)
  return [
    ...traitsOfMode(settings.get('backing.diskMode')),
    ...(isShared ? (['shared'] as const) : []),
    ...(isReadOnly ? (['read-only'] as const) : []),
  ]
}

const DISK_FORMATS = /vmdk|qcow|vhd|vdi/i
const DISK_FILES = /\.(vmdk|qcow2?|vhdx?|vdi)(\.gz)?$/i
const MAX_FLOPPY_BYTES = 2880 * 1024

/**
 * Exporters disagree on the types of drives, so what a drive holds decides: a disk in a CD or floppy drive, or in a
 * device without a type, is a disk, and an ISO in a disk drive is a CD.
 */
function withTypeOfMedium(item: Item, fileName: string, disk: El | undefined): Item {
  if (/\.iso(\.gz)?$/i.test(fileName)) {
    const isCd =
      isDiskDrive(item) && (disk === undefined || /iso|cd|dvd/i.test(item.values.get('resourcesubtype') ?? ''))
    return isCd ? { ...item, type: TYPES.cd } : item
  }
  const bytes = Number(attribute(disk, 'capacity')) * unitBytes(attribute(disk, 'capacityAllocationUnits'), 1)
  const isDiskImage = DISK_FILES.test(fileName) || DISK_FORMATS.test(attribute(disk, 'format') ?? '')
  const isDisk =
    ((isCdDrive(item) || disk === undefined) && isDiskImage) ||
    (item.type === TYPES.floppy && (isDiskImage || bytes > MAX_FLOPPY_BYTES)) ||
    (Number.isNaN(item.type) && (isDiskImage || disk !== undefined))
  return isDisk ? { ...item, type: TYPES.disk } : item
}

/** As the guest finds them: by controller, then by their address on it. */
function inOrder(drives: readonly Item[], controllerOf: (item: Item) => Item | undefined): Item[] {
  // Our own exports list them in their order, whatever their buses.
  if (drives.every(drive => drive.attributes.bus !== undefined)) return [...drives]
  const kinds = drives.map(drive => controllerOf(drive)?.type)
  const parents = drives.map(controllerOf)
  const keyOf = (drive: Item) => {
    const controller = controllerOf(drive)
    const xenDevice = /device=(\d+)/.exec(drive.values.get('connection') ?? '')?.[1]
    const address = Number(drive.values.get('addressonparent') ?? xenDevice) || 0
    return [
      kinds.indexOf(controller?.type),
      Number(controller?.values.get('address')) || 0,
      parents.indexOf(controller),
      address,
    ]
  }
  return drives
    .map(drive => ({ drive, key: keyOf(drive) }))
    .sort((a, b) => a.key.map((value, index) => value - (b.key[index] ?? 0)).find(difference => difference !== 0) ?? 0)
    .map(({ drive }) => drive)
}

/** `items` are the listed ones, with the types of their drives corrected. */
export function storageOf(
  envelope: El,
  system: El,
  listedItems: readonly Item[],
  properties: ReadonlyMap<string, string>,
  notes: Notes,
): { disks: SourceDisk[]; cds: SourceFile[]; otherFiles: string[]; items: Item[] } {
  const files = new Map(elements(find(envelope, 'References'), 'File').map(file => [attribute(file, 'id'), file]))
  const described = elements(find(envelope, 'DiskSection'), 'Disk')
  const known = new Map(described.map(disk => [attribute(disk, 'diskId'), disk]))
  if (known.size < described.length) throw refused('Two disks of this OVF have the same id.')
  const controllers = new Map(listedItems.filter(isController).map(item => [item.values.get('instanceid') ?? '', item]))
  const controllerOf = ({ values }: Item) => controllers.get(values.get('parent') ?? '-')
  const diskOf = (item: Item) => {
    const { isFile, id } = referenceOf(item)
    // oVirt puts the id of the image before that of the disk.
    return isFile ? undefined : (known.get(id) ?? known.get(id.slice(id.lastIndexOf('/') + 1)))
  }
  const fileIdOf = (item: Item) => {
    const { isFile, id } = referenceOf(item)
    return isFile ? id : attribute(diskOf(item), 'fileRef')?.trim()
  }
  const fileOf = (item: Item) => (fileIdOf(item) ? fileFrom(files.get(fileIdOf(item))) : null)
  const nameOf = (file: El | undefined) => attribute(file, 'href')?.trim().replace(/^\.\//, '') ?? ''
  const inDiskDrives = new Set(listedItems.filter(isDiskDrive).map(fileIdOf))
  // An empty drive may happen to have the id of a disk.
  const mediumOf = (item: Item) => (isDiskDrive(item) || !inDiskDrives.has(fileIdOf(item)) ? fileIdOf(item) : undefined)
  const items = listedItems.map(item => {
    const fileId = mediumOf(item)
    return fileId ? withTypeOfMedium(item, nameOf(files.get(fileId)), diskOf(item)) : item
  })

  const drives = items.filter(isDiskDrive)
  if (drives.length > LIMITS.disks.max) throw refused(`This VM has more than ${LIMITS.disks.max} disks.`)
  const found = inOrder(drives, controllerOf).flatMap(item => {
    const [disk, { isFile, isGuess }] = [diskOf(item), referenceOf(item)]
    if (disk === undefined && !isFile && !isGuess) throw refused('This OVF refers to a disk that it does not define.')
    if (attribute(disk, 'parentRef')?.trim()) throw refused('A disk of this OVF is a snapshot. Merge it first.')
    const reserved = Number(item.values.get('reservation')) * unitBytes(item.values.get('allocationunits'), 1) || 0
    const size = disk ? capacityOf(disk, properties) : { sizeBytes: checked(reserved), unitBytes: 1 }
    const controller = controllerOf(item)
    const traits = traitsOf(item, disk, controller)
    const bus = busOf(item, disk, controller)
    const own = /^([0-9a-f]{20}|[0-9a-f]{32})$/.exec(item.attributes.serial ?? '')?.[0]
    const serial = own ?? vmwareSerial(item.settings.get('backing.uuid'), bus)
    const source = { file: fileOf(item), ...size, bus, traits, serial }
    if (source.file !== null || source.sizeBytes > 0) return { source, item, disk }
    notes.omitted.push('a disk without a file or a size')
    return []
  })

  // Other deployment options have disks of their own.
  const allItems = elements(system, 'VirtualHardwareSection').flatMap(each =>
    elements(each).filter(isItem).map(itemFrom),
  )
  const used = new Set(
    allItems
      .filter(item => Number.isNaN(item.type) || isDiskDrive(item) || isCdDrive(item) || item.type === TYPES.floppy)
      .map(diskOf),
  )
  const idOf = (disk: El) => attribute(disk, 'diskId') ?? ''
  const unused = described.filter(disk => !used.has(disk))
  const withData = unused.filter(disk => attribute(disk, 'fileRef')?.trim())
  if (withData.length > 0) {
    throw refused(
      `This OVF describes disks that its VM does not use, whose data would be lost: ${listed(withData.map(idOf))}. Attach or remove them, and export the VM again.`,
    )
  }
  if (unused.length > 0) notes.omitted.push(`empty disks that the VM does not use (${listed(unused.map(idOf))})`)

  const bootId = attribute(
    elements(system, 'BootOrderSection').find(each => attribute(each, 'type') === 'disk'),
    'instanceId',
  )
  const bootIndex = found.findIndex(({ item, disk }) =>
    bootId === undefined
      ? isTrue(attribute(disk, 'boot') ?? attribute(disk, 'isBootable'))
      : item.values.get('instanceid') === bootId,
  )
  const disks = bootDiskFirst(
    found.map(({ source }) => source),
    bootIndex,
    notes,
  )
  const cds = items
    .filter(isCdDrive)
    .flatMap(item => fileOf(item) ?? [])
    .filter(cd => disks.every(({ file }) => file?.name !== cd.name))

  const taken = new Set([...disks.map(disk => disk.file), ...cds].map(file => file?.name))
  const otherFiles = [...files.values()].map(nameOf).filter(name => !taken.has(name))
  if (otherFiles.length > 0) notes.omitted.push(`files (${listed(otherFiles)})`)
  return { disks, cds, otherFiles, items }
}

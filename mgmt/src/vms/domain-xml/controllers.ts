import { attribute, type El, el, elements, find, remove } from '../../core/lib/xml.ts'
import type { DiskBus } from '../../model/vms/devices.schema.ts'
import { driveAddress } from './devices.ts'
import { isNvme, NVME_TARGET, setNvmeDisks } from './nvme.ts'
import { alias, aliasOf, type Disk } from './spec.ts'

/** SCSI controllers that a VM has only while disks are on them, with libvirt's names. */
const MODELS = { pvscsi: 'vmpvscsi', 'lsi-sas': 'lsisas1068', 'lsi-parallel': 'lsilogic' } as const
type Kind = keyof typeof MODELS
const KINDS = Object.keys(MODELS) as Kind[]
const isKind = (bus: DiskBus): bus is Kind => bus in MODELS

/** The limit of parallel SCSI; on SAS, the BIOS scans no further. */
const DISKS_PER_CONTROLLER = 7

/** By alias, not by model: libvirt adds LSI controllers itself, for disks that earlier versions gave no address. */
const kindOf = (controller: El | undefined): Kind | undefined =>
  KINDS.find(kind => aliasOf(controller).startsWith(alias.controller(kind, '')))

const controllersIn = (devices: El | undefined): El[] =>
  elements(devices, 'controller').filter(each => attribute(each, 'type') === 'scsi')

const isScsi = (disk: El) => attribute(find(disk, 'target'), 'bus') === 'scsi'
const numberIn = (disk: El, part: string) => Number(attribute(find(disk, 'address'), part))

const disksOn = (devices: El, controller: El): El[] =>
  elements(devices, 'disk').filter(
    disk => isScsi(disk) && numberIn(disk, 'controller') === Number(attribute(controller, 'index')),
  )

function firstFree(taken: readonly number[]): number {
  let free = 0
  while (taken.includes(free)) free++
  return free
}

/** The bus of a disk in the domain `root`, as its guest sees it. */
export function busIn(root: El, disk: El): DiskBus {
  if (!isScsi(disk)) return attribute(find(disk, 'target'), 'bus') === 'sata' ? 'sata' : 'virtio'
  if (isNvme(root, disk)) return 'nvme'
  const index = attribute(find(disk, 'address'), 'controller')
  return kindOf(controllersIn(find(root, 'devices')).find(each => attribute(each, 'index') === index)) ?? 'scsi'
}

/** Connects the disks that have no address yet to controllers for their buses, and removes unused controllers. */
export function connectDisks(root: El, devices: El, disks: readonly Disk[]): void {
  const nvme: El[] = []
  for (const { id, bus } of disks) {
    const disk = elements(devices, 'disk').find(each => aliasOf(each) === alias.disk(id))
    if (disk === undefined) continue
    if (bus === 'nvme') nvme.push(disk)
    if (find(disk, 'address') !== undefined) continue
    if (bus === 'nvme') disk.children.push(nvmeAddress(devices))
    else if (isKind(bus)) disk.children.push(addressOn(devices, bus))
  }
  setNvmeDisks(root, nvme)
  remove(devices, device => kindOf(device) !== undefined && disksOn(devices, device).length === 0)
  closeGaps(devices)
}

function nvmeAddress(devices: El): El {
  const current = elements(devices, 'disk').filter(
    disk => isScsi(disk) && numberIn(disk, 'controller') === 0 && numberIn(disk, 'target') === NVME_TARGET,
  )
  return driveAddress(0, NVME_TARGET, firstFree(current.map(disk => numberIn(disk, 'unit'))))
}

function addressOn(devices: El, kind: Kind): El {
  const controller =
    controllersIn(devices).find(
      each => kindOf(each) === kind && disksOn(devices, each).length < DISKS_PER_CONTROLLER,
    ) ?? addController(devices, kind)
  const index = Number(attribute(controller, 'index'))
  // On the parallel bus, libvirt uses the unit as the SCSI ID. On the others it is the LUN, and they support only one.
  const part = kind === 'lsi-parallel' ? 'unit' : 'target'
  const scsiId = firstFree(disksOn(devices, controller).map(disk => numberIn(disk, part)))
  return part === 'unit' ? driveAddress(index, 0, scsiId) : driveAddress(index, scsiId, 0)
}

function addController(devices: El, kind: Kind): El {
  const current = controllersIn(devices)
  const index = firstFree([0, ...current.map(each => Number(attribute(each, 'index')))])
  const numbers = current.map(each => Number(aliasOf(each).replace(alias.controller(kind, ''), '') || Number.NaN))
  const name = alias.controller(kind, String(firstFree(numbers)))
  const controller = el('controller', { type: 'scsi', index, model: MODELS[kind] }, el('alias', { name }))
  devices.children.push(controller)
  return controller
}

/** libvirt fills a gap in the indices with a controller of its own choice. Guests do not see the indices. */
function closeGaps(devices: El): void {
  const all = controllersIn(devices)
  const taken = [0, ...all.filter(each => kindOf(each) === undefined).map(each => Number(attribute(each, 'index')))]
  const ours = all.filter(each => kindOf(each) !== undefined).map(each => [each, disksOn(devices, each)] as const)
  for (const [controller, disks] of ours) {
    const index = firstFree(taken)
    taken.push(index)
    controller.attributes.index = String(index)
    for (const disk of disks) Object.assign(find(disk, 'address')?.attributes ?? {}, { controller: String(index) })
  }
}

export const isOwnController = (device: El): boolean => kindOf(device) !== undefined

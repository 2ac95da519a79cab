import type { InventoryDisk } from '../inventory.schema.ts'
import type { DataObject } from './data-object.ts'

/** The devices of a `VirtualMachine`, or of one of its snapshots. */

export const DEVICES = 'config.hardware.device'

const CONTROLLERS = new Map<string, [bus: InventoryDisk['bus'], prefix: string]>([
  ['ParaVirtualSCSIController', ['pvscsi', 'scsi']],
  ['VirtualLsiLogicSASController', ['lsi-sas', 'scsi']],
  ['VirtualLsiLogicController', ['lsi-logic', 'scsi']],
  ['VirtualBusLogicController', ['buslogic', 'scsi']],
  ['VirtualAHCIController', ['sata', 'sata']],
  ['VirtualNVMEController', ['nvme', 'nvme']],
  ['VirtualIDEController', ['ide', 'ide']],
])

export const keyOf = (device: DataObject): number => device.number('key') ?? 0
export const labelOf = (device: DataObject): string => device.text('deviceInfo.label') || device.type
export const capacityOf = (disk: DataObject): number =>
  disk.number('capacityInBytes') || (disk.number('capacityInKB') ?? 0) * 1024

/** In the order of their keys: vCenter lists them in any order. */
const devicesIn = (vm: DataObject, types: RegExp) =>
  vm
    .all(DEVICES)
    .filter(({ type }) => types.test(type))
    .sort((a, b) => keyOf(a) - keyOf(b))

export const disksIn = (vm: DataObject): DataObject[] => devicesIn(vm, /^VirtualDisk$/)
export const adaptersIn = (vm: DataObject): DataObject[] => devicesIn(vm, /^Virtual(Vmxnet|E1000|PCNet|.*EthernetCard)/)

const withParents = (backing: DataObject): DataObject[] => [backing, ...backing.all('parent').flatMap(withParents)]

/** The files of a disk, from the current one down to its base. Each snapshot adds one with another name. */
export const filesOf = (disk: DataObject): { name: string; contentId: string }[] =>
  withParents(disk.get('backing')).map(file => ({ name: file.text('fileName'), contentId: file.text('contentId') }))

function placeOf(vm: DataObject, disk: DataObject) {
  const controllerKey = disk.text('controllerKey')
  const controller = vm.all(DEVICES).find(device => device.text('key') === controllerKey)
  return {
    controller,
    type: controller?.type ?? '',
    bus: controller?.number('busNumber') ?? 0,
    unit: disk.number('unitNumber') ?? 0,
  }
}

/** The files of the disk and of its parents. */
function usedBytesOf(vm: DataObject, key: number): number | null {
  const fileKeys =
    vm
      .all('layoutEx.disk')
      .find(layout => keyOf(layout) === key)
      ?.texts('chain.fileKey') ?? []
  const files = vm.all('layoutEx.file').filter(file => fileKeys.includes(file.text('key')))
  return files.reduce((sum, file) => sum + (file.number('size') ?? 0), 0) || null
}

export function diskOf(vm: DataObject, disk: DataObject): InventoryDisk {
  const place = placeOf(vm, disk)
  const [bus, prefix] = CONTROLLERS.get(place.type) ?? ['unknown', 'unknown']
  const backing = disk.get('backing')
  return {
    key: keyOf(disk),
    label: labelOf(disk),
    address: `${prefix}${place.bus}:${place.unit}`,
    bus,
    path: backing.text('fileName'),
    datastoreRef: backing.text('datastore'),
    sizeBytes: capacityOf(disk),
    usedBytes: usedBytesOf(vm, keyOf(disk)),
    mode: backing.text('diskMode') || 'persistent',
    uuid: backing.text('uuid') || null,
    hasParent: backing.has('parent'),
    isRawDevice: /RawDisk/.test(backing.type),
    isShared:
      backing.text('sharing') === 'sharingMultiWriter' ||
      /virtual|physical/.test(place.controller?.text('sharedBus') ?? ''),
    isEncrypted: backing.has('keyId'),
  }
}

/** The boot disk first. Without a boot order that is "Hard disk 1", which may be on any controller. */
export function disksOf(vm: DataObject): InventoryDisk[] {
  const disks = disksIn(vm).map(disk => diskOf(vm, disk))
  const stated = vm
    .texts('config.bootOptions.bootOrder.deviceKey')
    .map(Number)
    .find(key => disks.some(disk => disk.key === key))
  const boot = stated ?? disks.find(({ label }) => label.endsWith(' 1'))?.key
  return disks.sort((a, b) => Number(b.key === boot) - Number(a.key === boot))
}

type Place = { type: string; bus: number; unit: number }
const byPlace = (a: Place, b: Place) => a.type.localeCompare(b.type) || a.bus - b.bus || a.unit - b.unit

/**
 * Pairs each disk with its `HttpNfcLeaseDeviceUrl`; undefined unless all have one. The key of a URL ends in the
 * controller and the unit: `/vm-42/ParaVirtualSCSIController1:0`. VMware does not document whether the controller's
 * number is that of its bus, so only the order of the numbers is used.
 */
export function pairWithUrls(
  vm: DataObject,
  urls: readonly DataObject[],
): { disk: DataObject; url: DataObject }[] | undefined {
  const disks = disksIn(vm)
    .map(disk => ({ disk, ...placeOf(vm, disk) }))
    .sort(byPlace)
  const offered = urls
    .flatMap(url => {
      const [, type, bus, unit] = /\/([A-Za-z]+)(\d+):(\d+)$/.exec(url.text('key')) ?? []
      return type === undefined || url.text('disk') === 'false'
        ? []
        : { url, type, bus: Number(bus), unit: Number(unit) }
    })
    .sort(byPlace)
  const pairs = disks.flatMap(({ disk, type, unit }, index) => {
    const match = offered[index]
    return match?.type === type && match.unit === unit ? { disk, url: match.url } : []
  })
  return pairs.length === disks.length && pairs.length === offered.length ? pairs : undefined
}

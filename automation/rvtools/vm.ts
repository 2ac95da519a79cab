import { short } from '../../mgmt/src/vms/import/source.rules.ts'
import type { InventoryDisk, InventoryNic, InventoryVm } from '../../mgmt/src/vmware/inventory.schema.ts'
import { UnreadableExport } from './grid.ts'
import type { Row, SheetName } from './sheets.ts'

const MIB = 2 ** 20

const BUSES: readonly [RegExp, InventoryDisk['bus']][] = [
  [/paravirtual|pvscsi/i, 'pvscsi'],
  [/sas/i, 'lsi-sas'],
  [/lsi/i, 'lsi-logic'],
  [/bus ?logic/i, 'buslogic'],
  [/sata|ahci/i, 'sata'],
  [/nvme/i, 'nvme'],
  [/\bide/i, 'ide'],
]

function diskOf(row: Row, index: number): InventoryDisk {
  const path = row.text('Disk Path') ?? row.text('Path') ?? ''
  const sharing = `${row.text('Sharing mode')} ${row.text('Shared Bus')}`
  return {
    key: index,
    label: row.text('Disk') ?? `Hard disk ${index + 1}`,
    address: '',
    bus: BUSES.find(([pattern]) => pattern.test(row.text('Controller') ?? ''))?.[1] ?? 'unknown',
    path,
    datastoreRef: /^\[(.*?)\]/.exec(path)?.[1] ?? '',
    sizeBytes: (row.number('Capacity MiB') ?? 0) * MIB,
    usedBytes: null,
    mode: row.text('Disk Mode') ?? 'persistent',
    uuid: row.text('Disk UUID') ?? null,
    hasParent: /-\d{6}\.vmdk$/.test(path),
    isRawDevice: row.flag('Raw') ?? false,
    // Some versions write the sharing of the bus as a number.
    isShared: /multi-?writer|virtual|physical|\b[12]\b/i.test(sharing),
    isEncrypted: false,
  }
}

/** Without rows in vDisk, one disk stands for all. */
function disksOf(info: Row, rows: readonly Row[]): InventoryDisk[] {
  const unitOf = (row: Row) => Number(/\d+/.exec(row.text('Disk') ?? '')?.[0] ?? 0)
  if (rows.length > 0) return rows.toSorted((a, b) => unitOf(a) - unitOf(b)).map(diskOf)
  const size = info.number('Total disk capacity MiB') ?? info.number('Provisioned MiB') ?? info.number('In Use MiB')
  return size ? [{ ...diskOf(info, 0), label: 'All disks', sizeBytes: size * MIB }] : []
}

const nicOf = (row: Row, key: number): InventoryNic => ({
  key,
  model: row.text('Adapter') ?? '',
  mac: row.text('Mac Address') ?? null,
  networkRef: row.text('Network') ?? null,
  startsConnected: row.flag('Starts Connected') ?? true,
  pciSlot: null,
  addresses: [],
})

/** A VM whose state is not stated counts as running, which is the safe side for its memory. */
function powerOf(info: Row): InventoryVm['power'] {
  const text = info.text('Powerstate') ?? 'on'
  const word = text.toLowerCase().replace(/^powered[ _-]?/, '')
  if (word === 'on' || word === 'off' || word === 'suspended') return word
  throw new UnreadableExport(`${info.place}: "Powerstate" should be poweredOn or poweredOff, but is "${short(text)}".`)
}

function managerOf(info: Row): string | null {
  if (info.flag('SRM Placeholder')) return 'SRM placeholder'
  return /^vCLS(-[\da-f-]+| \(\d+\))$/.test(info.text('VM') ?? '') ? 'vCLS' : null
}

/** `rowsIn` returns its rows in another sheet. */
export function vmOf(ref: string, info: Row, rowsIn: (sheet: SheetName) => Row[]): InventoryVm {
  const datacenter = info.text('Datacenter') ?? ''
  const folder = info.text('Folder')?.split('/').filter(Boolean) ?? []
  const guestId = info.text('OS according to the configuration file') ?? ''
  const tools = rowsIn('vTools')[0]?.text('Tools') ?? info.text('Guest state')
  const [cpus = 0, memoryMiB = 0, usedMiB] = ['CPUs', 'Memory', 'In Use MiB'].map(info.number)
  const isConnected = !/orphaned|inaccessible|invalid|disconnected/i.test(info.text('Connection state') ?? '')
  const empty = ['CPUs', 'Memory'].find(column => info.number(column) === undefined)
  if (isConnected && empty)
    throw new UnreadableExport(`${info.place}: "${empty}" has no value. Enter it, or delete the row.`)
  return {
    ref,
    name: info.text('VM') ?? info.place,
    notes: info.text('Annotation') ?? '',
    isAccessible: isConnected && cpus > 0 && memoryMiB > 0,
    isTemplate: info.flag('Template') ?? false,
    power: powerOf(info),
    managedBy: managerOf(info),
    hostRef: null,
    datacenter,
    folder: folder[0] === datacenter ? folder.slice(1) : folder,
    resourcePoolRef: null,
    tags: [],
    guestId,
    guestName: info.text('OS according to the VMware Tools') ?? guestId,
    areToolsRunning: tools === undefined ? null : !/not ?(running|installed)/i.test(tools),
    hardwareVersion: Number(/\d+/.exec(info.text('HW version') ?? '')?.[0]) || null,
    uuid: info.text('SMBIOS UUID') ?? info.text('VM UUID') ?? null,
    cpus,
    coresPerSocket: rowsIn('vCPU')[0]?.number('Cores p/s') ?? cpus,
    memoryMiB,
    firmware: /efi/i.test(info.text('Firmware') ?? '') ? 'uefi' : 'bios',
    secureBoot: info.flag('EFI Secure boot') ?? false,
    tpm: false,
    disks: disksOf(info, rowsIn('vDisk')),
    nics: rowsIn('vNetwork').map(nicOf),
    usedBytes: usedMiB === undefined ? null : usedMiB * MIB,
    snapshots: rowsIn('vSnapshot').length,
    passthroughDevices: [],
    otherDevices: [],
    isFaultTolerant: /enabled|disabled|secondary|starting|running/i.test(info.text('FT State') ?? ''),
    hasOvfEnvironment: false,
    showsDiskUuids: info.flag('EnableUUID') ?? false,
    tracksChanges: false,
  }
}

import { listed } from '../../mgmt/src/vms/import/source.rules.ts'
import { counted } from '../../mgmt/src/vmware/assessment/figures.rules.ts'
import type { Inventory } from '../../mgmt/src/vmware/inventory.schema.ts'
import { UnreadableExport } from './grid.ts'
import type { Row, SheetName } from './sheets.ts'
import { vmOf } from './vm.ts'

export type Sheets = ReadonlyMap<SheetName, readonly Row[]>

const ONLY_IN_SHEET: readonly [SheetName, string][] = [
  ['vDisk', 'Raw device mappings, shared disks and disk controllers'],
  ['vNetwork', 'Network adapters'],
  ['vSnapshot', 'Snapshots'],
  ['vCPU', 'CPU sockets'],
]
const ONLY_IN_COLUMN: readonly [SheetName, string, string][] = [
  ['vInfo', 'Powerstate', 'Which VMs are off'],
  ['vInfo', 'In Use MiB', 'How full the disks are'],
  ['vInfo', 'Firmware', 'BIOS or UEFI'],
  ['vInfo', 'FT State', 'Fault Tolerance'],
  ['vInfo', 'OS according to the configuration file', 'The guest OS'],
  ['vDisk', 'Sharing mode', 'Multi-writer disks'],
  ['vDisk', 'Shared Bus', 'Shared SCSI buses'],
]

const gapsIn = (sheets: Sheets): string[] => [
  'Encryption, TPMs, passthrough devices, OVF environments and interface names: only a connection shows them.',
  ...ONLY_IN_SHEET.flatMap(([sheet, what]) => (sheets.has(sheet) ? [] : `${what}: ${sheet} is missing or incomplete.`)),
  ...ONLY_IN_COLUMN.flatMap(([sheet, column, what]) =>
    sheets.get(sheet)?.some(row => !row.has(column)) ? `${what}: ${sheet} has no column "${column}".` : [],
  ),
]

function add<K, V>(lists: Map<K, V[]>, key: K | undefined, value: V): void {
  if (key === undefined) return
  if (!lists.has(key)) lists.set(key, [])
  lists.get(key)?.push(value)
}

const agreeIn = (columns: readonly string[], a: Row, b: Row) =>
  columns.every(column => !a.text(column) || !b.text(column) || a.text(column) === b.text(column))

/** Names repeat within a vCenter, ids between vCenters, and not every sheet has both. */
function vmFinder(vms: readonly Row[]): (row: Row) => Row[] {
  const byId = new Map<string | undefined, Row[]>()
  const byName = new Map<string | undefined, Row[]>()
  for (const vm of vms) {
    add(byId, vm.text('VM ID'), vm)
    add(byName, vm.text('VM'), vm)
  }
  return row => {
    const similar = byId.get(row.text('VM ID')) ?? byName.get(row.text('VM')) ?? []
    const found = similar.filter(vm => agreeIn(['VI SDK Server', 'VM ID'], vm, row))
    return found.length > 1 ? found.filter(vm => agreeIn(['VM', 'VM UUID', 'Host'], vm, row)) : found
  }
}

/** People add totals and remarks below the VMs. */
function isVm(row: Row): boolean {
  if (row.text('Powerstate') !== undefined) return true
  const isTotal = /^((grand |sub)?totals?|sum|summe|gesamt|average)?:?$/i.test(row.text('VM') ?? '')
  return !isTotal && (row.text('CPUs') ?? row.text('Memory')) !== undefined
}

/** The ids of the VMs if they are unique. Throws when the same VM is listed twice. */
function refsOf(vms: readonly Row[]): string[] {
  const seen = new Set<string>()
  for (const vm of vms.filter(row => row.text('VM ID') ?? row.text('VM UUID'))) {
    const identity = JSON.stringify(['VI SDK Server', 'VM ID', 'VM UUID', 'VM'].map(vm.text))
    if (seen.has(identity))
      throw new UnreadableExport(`${vm.place}: "${vm.text('VM')}" is listed twice. Choose one export of each vCenter.`)
    seen.add(identity)
  }
  const ids = vms.flatMap(vm => vm.text('VM ID') ?? [])
  return new Set(ids).size === vms.length ? ids : vms.map((_, index) => `${index + 1}`)
}

/** It has only what an assessment needs: a mapping takes a connection. */
export function inventoryOf(sheets: Sheets): Inventory {
  const all = sheets.get('vInfo') ?? []
  const infos = all.filter(isVm)
  if (infos.length === 0) throw new UnreadableExport('The sheet vInfo lists no VMs.')
  const refs = refsOf(infos)
  const notChecked = gapsIn(sheets)
  const others = all.filter(row => !isVm(row)).map(({ place }) => `"${place}"`)
  if (others.length > 0) notChecked.push(`Rows that describe no VM: ${listed(others)}.`)

  const find = vmFinder(infos)
  const details = new Map<SheetName, Map<Row, Row[]>>()
  for (const [sheet, rows] of [...sheets].filter(([name]) => name !== 'vInfo')) {
    const byVm = new Map<Row, Row[]>()
    const ambiguous: string[] = []
    for (const row of rows) {
      const [vm, other] = find(row)
      if (other === undefined) add(byVm, vm, row)
      else ambiguous.push(row.text('VM') ?? '')
    }
    details.set(sheet, byVm)
    if (ambiguous.length > 0) notChecked.push(`${sheet} of VMs that cannot be told apart: ${listed(ambiguous)}.`)
  }
  const vms = infos.map((info, index) => vmOf(refs[index] ?? '', info, sheet => details.get(sheet)?.get(info) ?? []))
  const diskless = infos.filter(info => details.get('vDisk')?.has(info) === false && info.text('Disks') !== '0').length
  if (diskless > 0) notChecked.push(`The disks of ${counted(diskless, 'VM')} that vDisk does not list.`)
  if (vms.every(vm => vm.disks.length === 0)) notChecked.push('Storage and copy time: the export has no disk sizes.')

  const product = listed(infos.flatMap(info => info.text('VI SDK Server type') ?? [])) || 'RVTools export'
  return { product, vms, hosts: [], networks: [], datastores: [], resourcePools: [], rules: [], notChecked }
}

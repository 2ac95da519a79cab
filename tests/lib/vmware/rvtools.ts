import { strToU8, zipSync } from 'fflate'
import type { InventoryVm } from '../../../mgmt/src/vmware/inventory.schema.ts'

/** Exports with the sheets, columns and values of RVTools 4. */

export type Cells = (string | number)[][]

const MIB = 2 ** 20
const CONTROLLERS: Record<string, string> = {
  pvscsi: 'VMware paravirtual SCSI',
  'lsi-sas': 'LSI Logic SAS',
  'lsi-logic': 'LSI Logic',
}
const flag = (value: boolean) => (value ? 'True' : 'False')

export function rvtoolsSheets(vms: readonly InventoryVm[], server = 'vcenter.example.org') {
  const sheet = (rowsOf: (vm: InventoryVm) => Record<string, string | number>[]): Cells => {
    const rows = vms.flatMap(vm =>
      rowsOf(vm).map(row => ({
        VM: vm.name,
        Powerstate: vm.power === 'on' ? 'poweredOn' : 'poweredOff',
        Template: flag(vm.isTemplate),
        ...row,
        Annotation: vm.notes,
        Datacenter: vm.datacenter,
        Folder: ['', vm.datacenter, ...vm.folder].join('/'),
        'OS according to the configuration file': vm.guestName,
        'VM ID': vm.ref,
        'VI SDK Server': server,
      })),
    )
    return [Object.keys(rows[0] ?? {}), ...rows.map(row => Object.values(row))]
  }
  return {
    vInfo: sheet(vm => [
      {
        CPUs: vm.cpus,
        Memory: vm.memoryMiB,
        'FT State': 'notConfigured',
        'Provisioned MiB': vm.disks.reduce((sum, disk) => sum + disk.sizeBytes / MIB, 0),
        'In Use MiB': (vm.usedBytes ?? 0) / MIB,
        Firmware: vm.firmware === 'uefi' ? 'efi' : 'bios',
        'SMBIOS UUID': vm.uuid ?? '',
      },
    ]),
    vCPU: sheet(vm => [{ CPUs: vm.cpus, 'Cores p/s': vm.coresPerSocket }]),
    vDisk: sheet(vm =>
      vm.disks.map(disk => ({
        Disk: disk.label,
        'Capacity MiB': disk.sizeBytes / MIB,
        Raw: flag(disk.isRawDevice),
        'Sharing mode': 'sharingNone',
        Controller: CONTROLLERS[disk.bus] ?? '',
        'Shared Bus': disk.isShared ? 'physicalSharing' : 'noSharing',
        Path: disk.path,
      })),
    ),
    vNetwork: sheet(vm =>
      vm.nics.map(nic => ({ Adapter: 'Vmxnet3', Network: nic.networkRef ?? '', 'Mac Address': nic.mac ?? '' })),
    ),
  }
}

export const csvOf = (rows: Cells, separator = ','): string =>
  rows.map(row => `${row.map(cell => `"${String(cell).replaceAll('"', '""')}"`).join(separator)}\r\n`).join('')

export const zipOf = (files: Record<string, string>): Buffer<ArrayBuffer> =>
  Buffer.from(zipSync(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, strToU8(text)]))))

const RELATION = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships'
const lettersOf = (column: number): string =>
  column < 0 ? '' : lettersOf(Math.floor(column / 26) - 1) + String.fromCharCode(65 + (column % 26))

/** The parts of a workbook that have its values. As in Excel, strings are shared, and empty cells are left out. */
export function workbookParts(sheets: Record<string, Cells>): Record<string, string> {
  const strings = new Map<string, number>()
  const cellOf = (value: string | number, reference: string) => {
    if (typeof value === 'number') return `<c r="${reference}"><v>${value}</v></c>`
    if (!strings.has(value)) strings.set(value, strings.size)
    return value && `<c r="${reference}" s="1" t="s"><v>${strings.get(value)}</v></c>`
  }
  const rowOf = (cells: Cells[number], index: number) =>
    `<row r="${index + 1}">${cells.map((cell, column) => cellOf(cell, lettersOf(column) + (index + 1))).join('')}</row>`
  const worksheets = Object.values(sheets).map((rows, index) => [
    `xl/worksheets/sheet${index}.xml`,
    `<worksheet><sheetData>${rows.map(rowOf).join('')}</sheetData></worksheet>`,
  ])
  const each = (xmlOf: (name: string, index: number) => string) => Object.keys(sheets).map(xmlOf).join('')
  const relations = each(
    (_, at) => `<Relationship Id="r${at}" Type="${RELATION}/worksheet" Target="worksheets/sheet${at}.xml"/>`,
  )
  const texts = [...strings.keys()].map(
    text => `<si><t>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</t></si>`,
  )
  return {
    ...Object.fromEntries(worksheets),
    'xl/workbook.xml': `<workbook><sheets>${each((name, at) => `<sheet name="${name}" r:id="r${at}"/>`)}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${relations}<Relationship Id="s" Type="${RELATION}/sharedStrings" Target="/xl/sharedStrings.xml"/></Relationships>`,
    'xl/sharedStrings.xml': `<sst>${texts.join('')}</sst>`,
  }
}

export const workbookOf = (sheets: Record<string, Cells>) => zipOf(workbookParts(sheets))

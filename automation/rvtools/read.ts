import type { Estate } from '../../mgmt/src/vmware/assessment/summary.rules.ts'
import { vmAssessor } from '../../mgmt/src/vmware/assessment/vm.rules.ts'
import { csvGrid } from './csv.ts'
import { type Grid, UnreadableExport } from './grid.ts'
import { inventoryOf } from './inventory.ts'
import { type Row, readSheet, type SheetName, sheetNamed } from './sheets.ts'
import { WORKBOOK, workbookGrids } from './xlsx.ts'
import { MAX_BYTES, openZip, tooLarge } from './zip.ts'

/** A browser's `File` is one. */
export type ExportFile = { name: string; size: number; arrayBuffer(): Promise<ArrayBuffer> }

const startsWith = (bytes: Uint8Array, magic: readonly number[]) => magic.every((byte, at) => bytes[at] === byte)
const ZIP = [0x50, 0x4b, 3, 4]
/** The container of .xls files, and of encrypted workbooks. */
const COMPOUND_FILE = [0xd0, 0xcf, 0x11, 0xe0]

/** Not the lock files of Excel, or what macOS adds to archives. */
export const isSpreadsheet = (path: string): boolean => /(^|[\\/])[^.~\\/][^\\/]*\.(csv|xlsx|xlsm)$/i.test(path)

function gridsIn(name: string, bytes: Uint8Array, isInArchive = false): Grid[] {
  if (startsWith(bytes, COMPOUND_FILE))
    throw new UnreadableExport(`${name} is an .xls file, or encrypted. Save it as .xlsx without protection.`)
  if (!startsWith(bytes, ZIP))
    return /^RVTools_tab\w+\.csv$/i.test(name) && !sheetNamed(name) ? [] : [csvGrid(name, bytes)]
  const zip = openZip(name, bytes)
  if (zip.paths.includes(WORKBOOK)) {
    const grids = workbookGrids(zip)
    // Beside the sheets of RVTools, other sheets are the user's own copies and summaries.
    const originals = grids.filter(grid => /^(tab)?v[a-z]+$/i.test(grid.name.trim()) && sheetNamed(grid.name))
    return originals.some(grid => sheetNamed(grid.name) === 'vInfo') ? originals : grids
  }
  const paths = isInArchive ? [] : zip.paths.filter(isSpreadsheet)
  if (paths.length === 0) throw new UnreadableExport(`${name} cannot be read. Save it as .xlsx or as CSV.`)
  return paths.flatMap(path => gridsIn(path.replace(/^.*[\\/]/, ''), zip.read(path), true))
}

/** Assesses the VMs in workbooks, CSV files, or ZIP archives of either. Throws `UnreadableExport`. */
export async function assessExport(files: readonly ExportFile[]): Promise<Estate> {
  const sheets = new Map<SheetName, Row[]>()
  for (const file of files) {
    if (file.size > MAX_BYTES) throw tooLarge(file.name)
    for (const grid of gridsIn(file.name, new Uint8Array(await file.arrayBuffer()))) {
      const sheet = readSheet(grid)
      if (sheet !== undefined) sheets.set(sheet.name, [...(sheets.get(sheet.name) ?? []), ...sheet.rows])
    }
  }
  if (!sheets.has('vInfo')) {
    throw new UnreadableExport(
      'There is no sheet vInfo with the columns VM, CPUs and Memory. In RVTools, choose File, Export all to Excel.',
    )
  }
  const inventory = inventoryOf(sheets)
  const { product, notChecked } = inventory
  return { product, notChecked, readAt: null, vms: inventory.vms.map(vmAssessor(inventory)) }
}

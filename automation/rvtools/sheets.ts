import { short } from '../../mgmt/src/vms/import/source.rules.ts'
import { type Grid, UnreadableExport } from './grid.ts'

/** The sheets that an assessment reads, each with the columns that it must have. */
const REQUIRED = {
  vInfo: ['VM', 'CPUs', 'Memory'],
  vCPU: ['VM', 'Cores p/s'],
  vDisk: ['VM', 'Capacity MiB', 'Raw'],
  vNetwork: ['VM', 'Adapter', 'Network'],
  vSnapshot: ['VM', 'Date / time'],
  vTools: ['VM', 'Tools'],
}
export type SheetName = keyof typeof REQUIRED
const NAMES = Object.keys(REQUIRED) as SheetName[]

/** Older versions name some columns differently, and with `-DBColumnNames` all are named as in `vInfoVMName`. */
const ALIASES = new Map(
  Object.entries({
    vmname: 'vm',
    objectid: 'vmid',
    uuid: 'vmuuid',
    hostname: 'host',
    notes: 'annotation',
    os: 'osaccordingtotheconfigurationfile',
    ostools: 'osaccordingtothevmwaretools',
    version: 'hwversion',
    faulttolerancestate: 'ftstate',
    corespersocket: 'coresps',
    mode: 'diskmode',
    controllersharedbus: 'sharedbus',
    createtime: 'datetime',
    nic: 'niclabel',
    vnetworkname: 'network',
    vtoolsstatus: 'tools',
  }),
)

/** Sizes are in MiB, whether a version calls them MB or MiB. */
function keyOf(header: string): string {
  const plain = header.toLowerCase().replace(/[^a-z0-9]/g, '')
  const key = plain.replace(/^v(info|cpu|disk|network|snapshot|tools)(?=..)|mi?b$/g, '')
  return ALIASES.get(plain) ?? ALIASES.get(key) ?? key
}

/** Excel translates truth values when it saves a CSV file. */
const TRUE = /^(true|1|yes|y|wahr|vrai|verdadero|verdadeiro|vero|waar|sant|sann|sand|tosi|prawda|pravda|истина)$/i
const FALSE = /^(false|0|no|n|falsch|faux|falso|onwaar|falskt?|usann|epätosi|fa.sz|nepravda|ложь)$/i
const NOTHING = /^(|-|#?n\/?a|null)$/i

/** RVTools writes whole numbers, so three digits after a dot or a comma are thousands. */
function numberFrom(text: string): number {
  const digits = text.replace(/[\s'’]/g, '')
  const [, grouped, , fraction = '0'] = /^([1-9]\d{0,2}([.,])(?:\d{2,3}\2)*\d{3})(?:[.,](\d+))?$/.exec(digits) ?? []
  return Number(grouped ? `${grouped.replace(/\D/g, '')}.${fraction}` : digits.replace(',', '.'))
}

/** A row whose cells are found by the names of their columns. An empty or missing cell is undefined. */
export interface Row {
  place: string
  has(column: string): boolean
  text(column: string): string | undefined
  number(column: string): number | undefined
  flag(column: string): boolean | undefined
}

function rowOf(place: string, cells: (string | number | undefined)[], indexOf: (column: string) => number): Row {
  const text = (column: string) =>
    String(cells[indexOf(column)] ?? '')
      .normalize('NFKC')
      .trim() || undefined
  const invalid = (column: string, expected: string) =>
    new UnreadableExport(`${place}: "${column}" should be ${expected}, but is "${short(text(column) ?? '', 40)}".`)
  return {
    place,
    text,
    has: column => indexOf(column) !== -1,
    number(column) {
      if (NOTHING.test(text(column) ?? '')) return undefined
      const cell = cells[indexOf(column)]
      const value = typeof cell === 'number' ? cell : numberFrom(text(column) ?? '')
      if (value >= 0 && value < 2 ** 40) return Math.ceil(value)
      throw invalid(column, 'a number')
    },
    flag(column) {
      const value = text(column) ?? ''
      if (NOTHING.test(value)) return undefined
      if (TRUE.test(value) || FALSE.test(value)) return TRUE.test(value)
      throw invalid(column, 'True or False')
    },
  }
}

/** The sheet that is named as in `vInfo`, `tabvInfo` or `RVTools_tabvInfo.csv`. */
export const sheetNamed = (name: string): SheetName | undefined =>
  NAMES.find(sheet => new RegExp(`(^|tab|[^a-z])${sheet}( ?\\(\\d+\\))?(\\.\\w+)?$`, 'i').test(name.trim()))

function columnsIn(header: readonly (string | number | undefined)[]): (column: string) => number {
  const keys = Array.from(header, cell => keyOf(String(cell ?? '')))
  const known = new Map<string, number>()
  return column => {
    const index = known.get(column) ?? keys.indexOf(keyOf(column))
    known.set(column, index)
    return index
  }
}

/** Titles and remarks may come first. */
const MAX_ROWS_ABOVE_HEADER = 30

/** The rows below the header. A grid that was renamed is recognised by its columns; undefined if it is not needed. */
export function readSheet(grid: Grid): { name: SheetName; rows: Row[] } | undefined {
  const named = sheetNamed(grid.name)
  let header: { name: SheetName; width: number; indexOf: (column: string) => number } | undefined
  let missing = REQUIRED.vInfo
  const rows: Row[] = []
  for (const { number, cells } of grid.rows) {
    if (header === undefined) {
      if (number > MAX_ROWS_ABOVE_HEADER) break
      const indexOf = columnsIn(cells)
      const lacking = (sheet: SheetName) => REQUIRED[sheet].filter(column => indexOf(column) === -1)
      const name = (named ? [named] : NAMES).find(sheet => lacking(sheet).length === 0)
      if (lacking('vInfo').length < missing.length) missing = lacking('vInfo')
      header = name && { name, width: cells.length, indexOf }
      continue
    }
    const row = rowOf(`${grid.name}, row ${number}`, cells, header.indexOf)
    if (grid.isCsv && cells.slice(header.width).join('').trim() !== '')
      throw new UnreadableExport(`${row.place} has more values than there are columns. Export to Excel instead.`)
    const isHeaderAgain = REQUIRED[header.name].every(column => keyOf(row.text(column) ?? '') === keyOf(column))
    if (!isHeaderAgain && cells.some(cell => String(cell ?? '').trim() !== '')) rows.push(row)
  }
  if (header === undefined && named === 'vInfo')
    throw new UnreadableExport(`${grid.name} lacks these columns: ${missing.join(', ')}. Export it again with RVTools.`)
  return header && { name: header.name, rows }
}

import { kebab, UNITS } from '../commands/fields.ts'
import { isValues, UsageError, valueAt } from '../commands/values.ts'

/** Names and messages come from other users and from guests, and must not control the terminal. */
export const printable = (text: string) => text.replace(/\p{Cc}+/gu, ' ')

export function formatBytes(bytes: number): string {
  const power = Math.min(5, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'][power]}`
}

const UNIT = /(Bytes|MiB|GiB)$/

/** With `key`, sizes get a unit. */
function textOf(value: unknown, key = ''): string {
  if (Array.isArray(value)) return value.map(item => textOf(item)).join(',')
  if (isValues(value)) return textOf(value.name ?? JSON.stringify(value))
  const unit = UNIT.exec(key)?.[0] as keyof typeof UNITS | undefined
  return unit && typeof value === 'number' ? formatBytes(value * UNITS[unit]) : printable(String(value ?? ''))
}

/** `power` finds `state.power`, and `cpus` finds `config.cpus`. */
const cellOf = (item: unknown, column: string) =>
  [[], ['state'], ['config']]
    .map(prefix => valueAt(item, [...prefix, ...column.split('.')]))
    .find(value => value !== undefined)

export const pick = (item: unknown, columns: string[]) =>
  Object.fromEntries(columns.map(column => [column, cellOf(item, column) ?? null]))

export function checkColumns(items: unknown[], columns: string[]): void {
  const unknown = columns.find(column => items.every(item => cellOf(item, column) === undefined))
  if (items.length > 0 && unknown !== undefined)
    throw new UsageError(`No item has the field "${unknown}". --json shows all fields.`)
}

const MAX_COLUMNS = 7

/** The name or id, the first short values, and the status. */
export function guessColumns([item]: unknown[]): string[] {
  if (!isValues(item)) return []
  const entries = [item, item.config, item.state].filter(isValues).flatMap(Object.entries)
  const short = entries.filter(
    ([key, value]) =>
      (value === null || typeof value !== 'object') && !/^(id|description|updatedAt|createdAt)$|Id$/.test(key),
  )
  const first = ['name', 'id'].filter(key => key in item).slice(0, 1)
  const keys = [...new Set([...first, ...short.map(([key]) => key)])]
  return keys.filter((key, at) => at < MAX_COLUMNS || key === 'status')
}

/** Aligned with a header for a terminal; otherwise exact values, separated by tabs. */
export function table(items: unknown[], columns: string[], forTerminal: boolean): string {
  if (columns.length === 0) return items.map(item => textOf(item)).join('\n')
  const rows = items.map(item => columns.map(column => textOf(cellOf(item, column), forTerminal ? column : '')))
  if (!forTerminal) return rows.map(row => row.join('\t')).join('\n')
  rows.unshift(
    columns.map(column =>
      kebab(column.replace(UNIT, '').replace(/(?<=.)Name$/, ''))
        .replace(/[.-]/g, ' ')
        .toUpperCase(),
    ),
  )
  const widths = columns.map((_, at) => rows.reduce((width, row) => Math.max(width, row[at]?.length ?? 0), 0))
  return rows
    .map(row =>
      row
        .map((cell, at) => (cell || '-').padEnd(widths[at] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n')
}

/** One value per line, indented by depth. */
export function details(value: unknown): string[] {
  if (Array.isArray(value))
    return value.flatMap(item => details(item).map((line, at) => `${at === 0 ? '-' : ' '} ${line}`))
  if (!isValues(value)) return [textOf(value)]
  return Object.entries(value).flatMap(([key, inner]) =>
    [inner].flat().some(isValues)
      ? [`${printable(key)}:`, ...details(inner).map(line => `  ${line}`)]
      : `${printable(key)}: ${textOf(inner, key.endsWith('Bytes') ? key : '') || '-'}`,
  )
}

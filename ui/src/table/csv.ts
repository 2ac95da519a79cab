import { asText } from '../../../mgmt/src/core/lib/csv.ts'
import type { Column } from './columns.ts'

/** Without it, Excel does not read the file as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff'
/** These begin with a digit, but are no formula, and need not be marked as text. */
const TIME_OR_ADDRESS = /^\d{4}-\d\d-\d\dT[\d:.]+Z$|^\d+(\.\d+){3}[\da-f.:/ ]*$/

const cellOf = (value: string | number | null | undefined) =>
  typeof value === 'number' || TIME_OR_ADDRESS.test(value ?? '') ? String(value) : asText(value)

/** The rows as a CSV file, with those of the columns that have a value. */
export function csvOf<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): string {
  const filled = columns.filter(({ value }) => value !== undefined)
  const head = filled.map(({ header, unit }) => (unit ? `${header} (${unit})` : header))
  const lines = [head, ...rows.map(row => filled.map(({ value, exported = value }) => exported?.(row)))]
  return BYTE_ORDER_MARK + lines.map(cells => `${cells.map(cellOf).join(',')}\r\n`).join('')
}

import { readFileSync, writeFileSync } from 'node:fs'
import { HEADER } from './goals.ts'

export const COMPUTERS = ['| Computer | Parts |', '|---|---|']
/** The part `success` has a table of its own. */
export const METRICS = ['| Metric | Result | Goal | Met | Details |', '|---|---|---|---|---|']

/** What a run has measured. */
export interface Measurement {
  computer: string
  rows: readonly string[]
}

const cellsOf = (row: string) => row.slice(2, -2).split(' | ')
const partOf = (row: string) => cellsOf(row)[0] ?? ''
const withoutPart = (row: string) => `| ${cellsOf(row).slice(1).join(' | ')} |`

/** The page with other rows in the table that begins with `header`. */
function withTable(page: string, [titles = '', rule]: readonly string[], change: (rows: string[]) => string[]): string {
  const lines = page.split('\n')
  const start = lines.indexOf(titles) + 2
  if (lines[start - 1] !== rule) throw new Error(`the page has no table that begins with ${titles}`)
  const after = lines.findIndex((line, index) => index >= start && !line.startsWith('|'))
  const end = after < 0 ? lines.length : after
  return [...lines.slice(0, start), ...change(lines.slice(start, end)), ...lines.slice(end)].join('\n')
}

/** The page with the new rows and computer of the parts that were measured. Other parts stay; all follow `order`. */
export function withMeasurement(page: string, { computer, rows }: Measurement, order: readonly string[]): string {
  const measured = new Set(rows.map(partOf))
  const { metrics, others = [] } = Object.groupBy(rows, row => (partOf(row) === 'success' ? 'metrics' : 'others'))
  const withMetrics = metrics ? withTable(page, METRICS, () => metrics.map(withoutPart)) : page
  const withFigures = withTable(withMetrics, HEADER, before =>
    [...before.filter(row => !measured.has(partOf(row))), ...others].sort(
      (a, b) => order.indexOf(partOf(a)) - order.indexOf(partOf(b)),
    ),
  )
  return withTable(withFigures, COMPUTERS, before => {
    const computerOf = new Map<string, string>()
    for (const [name = '', parts = ''] of before.map(cellsOf))
      for (const part of parts.split(', ')) computerOf.set(part, name)
    for (const part of measured) computerOf.set(part, computer)
    const known = order.filter(part => computerOf.has(part))
    return [...Map.groupBy(known, part => computerOf.get(part))].map(
      ([name, parts]) => `| ${name} | ${parts.join(', ')} |`,
    )
  })
}

export const writeMeasurement = (path: string, measurement: Measurement, order: readonly string[]): void =>
  writeFileSync(path, withMeasurement(readFileSync(path, 'utf8'), measurement, order))

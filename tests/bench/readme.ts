import { readFileSync, writeFileSync } from 'node:fs'
import { HEADER } from './goals.ts'

const [TITLES = '', RULE = ''] = HEADER
const partOf = (row: string) => row.split('|')[1]?.trim() ?? ''

/** The page with new rows for the parts that were measured. The rows of other parts stay; all follow `order`. */
export function withRows(page: string, measured: readonly string[], order: readonly string[]): string {
  const lines = page.split('\n')
  const start = lines.indexOf(TITLES) + HEADER.length
  if (lines[start - 1] !== RULE) throw new Error(`the page has no table that begins with ${TITLES}`)
  const after = lines.findIndex((line, index) => index >= start && !line.startsWith('|'))
  const end = after < 0 ? lines.length : after
  const replaced = new Set(measured.map(partOf))
  const kept = lines.slice(start, end).filter(row => !replaced.has(partOf(row)))
  const rows = [...kept, ...measured].sort((a, b) => order.indexOf(partOf(a)) - order.indexOf(partOf(b)))
  return [...lines.slice(0, start), ...rows, ...lines.slice(end)].join('\n')
}

export const writeRows = (path: string, measured: readonly string[], order: readonly string[]): void =>
  writeFileSync(path, withRows(readFileSync(path, 'utf8'), measured, order))

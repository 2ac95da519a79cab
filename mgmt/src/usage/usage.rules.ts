import { asText } from '../core/lib/csv.ts'
import type { Account } from './usage.kind.ts'
import type { Metered, MonthlyUsage, Prices } from './usage.schema.ts'

/** What a project has held between two times, in Unix milliseconds. */
export interface Reading {
  readonly projectId: string
  readonly from: number
  readonly to: number
  readonly held: Partial<Metered>
}

const HOUR_MS = 3_600_000

const metered = (of: (item: keyof Metered) => number): Metered => ({
  cpu: of('cpu'),
  memory: of('memory'),
  storage: of('storage'),
  snapshots: of('snapshots'),
  addresses: of('addresses'),
})

export const monthOf = (time: number): string => new Date(time).toISOString().slice(0, 7)

function monthAround(time: number) {
  const [year, month] = [new Date(time).getUTCFullYear(), new Date(time).getUTCMonth()]
  return { name: monthOf(time), start: Date.UTC(year, month), end: Date.UTC(year, month + 1) }
}

/** The quantities in the part of the readings after `since`, by month and project. */
export function quantitiesOf(readings: readonly Reading[], since: number): Map<string, Map<string, Metered>> {
  const months = new Map<string, Map<string, Metered>>()
  // Nearly all of thousands of readings lie in one month.
  let month = monthAround(since)
  for (const { projectId, from, to, held } of readings) {
    for (let at = Math.max(from, since); at < to;) {
      if (at < month.start || at >= month.end) month = monthAround(at)
      const { name, start, end } = month
      const ms = Math.min(to, end) - at
      const projects = months.getOrInsertComputed(name, () => new Map())
      const before = projects.get(projectId)
      const unitMs = (item: keyof Metered) => (item === 'cpu' || item === 'memory' ? HOUR_MS : end - start)
      projects.set(
        projectId,
        metered(item => (before?.[item] ?? 0) + ((held[item] ?? 0) * ms) / unitMs(item)),
      )
      at = end
    }
  }
  return months
}

export function withQuantities(
  accounts: readonly Account[],
  added: ReadonlyMap<string, Metered>,
  names: ReadonlyMap<string, string>,
): Account[] {
  const byId = new Map(accounts.map(account => [account.id, account]))
  for (const [id, more] of added) {
    const before = byId.get(id)
    const quantities = metered(item => (before?.quantities[item] ?? 0) + more[item])
    byId.set(id, { id, name: names.get(id) ?? before?.name ?? id, quantities })
  }
  return [...byId.values()]
}

/** Without `toPrecision`, 1.005 would be rounded down. */
const rounded = (value: number, digits: number) =>
  Math.round(Number((value * 10 ** digits).toPrecision(15))) / 10 ** digits

/** Each cost is rounded, so that the total is the sum of what an invoice shows. */
export function priced(month: string, account: Account, prices: Prices): MonthlyUsage {
  const quantities = metered(item => rounded(account.quantities[item], 6))
  const costs = metered(item => rounded(quantities[item] * prices[item], 2))
  const total = rounded(
    Object.values(costs).reduce((sum, cost) => sum + cost),
    2,
  )
  return {
    month,
    projectId: account.id,
    projectName: account.name,
    quantities,
    costs,
    total,
    currency: prices.currency,
  }
}

const UNITS = [
  ['cpu', 'cpu_hours'],
  ['memory', 'memory_gib_hours'],
  ['storage', 'storage_gib_months'],
  ['snapshots', 'snapshot_months'],
  ['addresses', 'address_months'],
] as const

export function toCsv(rows: readonly MonthlyUsage[]): string {
  const head = [
    'month',
    'project',
    'project_id',
    ...UNITS.flatMap(([item, unit]) => [unit, `${item}_cost`]),
    'total',
    'currency',
  ]
  const lines = rows.map(row => [
    row.month,
    asText(row.projectName),
    row.projectId,
    ...UNITS.flatMap(([item]) => [row.quantities[item], row.costs[item].toFixed(2)]),
    row.total.toFixed(2),
    row.currency,
  ])
  // Without the byte order mark, Excel does not read UTF-8.
  return `\uFEFF${[head, ...lines].map(cells => `${cells.join(',')}\r\n`).join('')}`
}

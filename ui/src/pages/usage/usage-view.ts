import type { MonthlyUsage } from '../../../../mgmt/api-types.ts'

export const ITEMS = [
  { value: 'cpu', label: 'CPU hours' },
  { value: 'memory', label: 'Memory, GiB hours' },
  { value: 'storage', label: 'Storage, GiB months' },
  { value: 'snapshots', label: 'Snapshot months' },
  { value: 'addresses', label: 'Address months' },
] as const

export const formatQuantity = (value: number): string =>
  value > 0 && value < 0.01 ? '< 0.01' : value.toLocaleString('en-US', { maximumFractionDigits: 2 })

export const formatCost = (value: number, currency: string): string =>
  `${value.toLocaleString('en-US', { minimumFractionDigits: 2, maximumFractionDigits: 2 })} ${currency}`

export const monthLabel = (month: string): string =>
  new Date(month).toLocaleDateString('en-US', { month: 'short', year: 'numeric', timeZone: 'UTC' })

/** The twelve months that end with `last`. */
export function yearUntil(last: string): string[] {
  const end = new Date(last)
  return Array.from({ length: 12 }, (_, at) =>
    new Date(Date.UTC(end.getUTCFullYear(), end.getUTCMonth() - 11 + at)).toISOString().slice(0, 7),
  )
}

export const USAGE_HEAD = [...ITEMS.map(({ label }) => label), 'Cost']

export const usageCells = ({ quantities, total, currency }: MonthlyUsage): string[] => [
  ...ITEMS.map(({ value }) => formatQuantity(quantities[value])),
  formatCost(total, currency),
]

export const NO_USAGE = 'No usage yet. It appears when a VM runs or a volume exists.'

import { useState } from 'react'
import type { MonthlyUsage } from '../../../../mgmt/api-types.ts'
import { Card } from '../../ui/Card.tsx'
import { Select } from '../../ui/Select.tsx'
import { formatCost, formatQuantity, ITEMS, monthLabel, yearUntil } from './usage-view.ts'

const MEASURES = [{ value: 'cost', label: 'Cost' }, ...ITEMS] as const

/** A bar for each of the last twelve months. `rows` are in the order of their months. */
export function UsageChart({ rows }: { rows: readonly MonthlyUsage[] }) {
  const [chosen, choose] = useState<(typeof MEASURES)[number]['value']>()
  const last = rows.at(-1)
  if (last === undefined) return null
  const measure = chosen ?? (rows.some(({ total }) => total > 0) ? 'cost' : 'cpu')
  const bars = yearUntil(last.month).map(month => {
    const own = rows.filter(row => row.month === month)
    const value = own.reduce((sum, row) => sum + (measure === 'cost' ? row.total : row.quantities[measure]), 0)
    const text = own[0] && (measure === 'cost' ? formatCost(value, own[0].currency) : formatQuantity(value))
    return { month, value, text }
  })
  const highest = Math.max(...bars.map(({ value }) => value)) || 1
  return (
    <Card title="By month" actions={<Select aria-label="Chart" options={MEASURES} value={measure} onChange={choose} />}>
      <ol className="flex text-center text-xs">
        {bars.map(({ month, value, text }) => (
          <li key={month} className="min-w-0 flex-1 max-lg:nth-[-n+8]:hidden">
            <div className="flex h-44 flex-col items-center justify-end gap-1 border-b">
              <span className="num">{text}</span>
              <div className="w-3/5 rounded-t-xs bg-chart-1" style={{ height: `${(75 * value) / highest}%` }} />
            </div>
            <div className="pt-1.5 text-ink-3">{monthLabel(month)}</div>
          </li>
        ))}
      </ol>
    </Card>
  )
}

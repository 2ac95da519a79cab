import { useQuery } from '@tanstack/react-query'
import { Pencil } from 'lucide-react'
import { useState } from 'react'
import type { MonthlyUsage, Prices } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { fetchBlob, getTagged, type Tagged } from '../../api/client.ts'
import { readItems } from '../../api/query.ts'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Select } from '../../ui/Select.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { ExportButton } from './ExportButton.tsx'
import { PricesDialog } from './PricesDialog.tsx'
import { UsageChart } from './UsageChart.tsx'
import { monthLabel, NO_USAGE, USAGE_HEAD, usageCells } from './usage-view.ts'

function ByProject({ rows }: { rows: readonly MonthlyUsage[] }) {
  const months = [...new Set(rows.map(row => row.month))].reverse()
  const [month = months[0], setMonth] = useState<string>()
  const actions = month && (
    <>
      <Select
        aria-label="Month"
        options={months.map(value => ({ value, label: monthLabel(value) }))}
        value={month}
        onChange={setMonth}
      />
      <ExportButton
        name={month}
        load={() => fetchBlob('GET', '/usage/export', { query: { from: month, to: month } })}
      />
    </>
  )
  const shown = rows
    .filter(row => row.month === month)
    .map(row => ({ key: row.projectId, cells: [row.projectName, ...usageCells(row)] }))
  return (
    <Card title="By project" padded={false} actions={actions}>
      <SimpleTable label="Usage by project" head={['Project', ...USAGE_HEAD]} rows={shown} empty={NO_USAGE} />
    </Card>
  )
}

export function UsagePage() {
  usePage('Usage and cost')
  const query = useQuery(readItems(['usage'], '/usage'))
  const [prices, setPrices] = useState<Tagged<Prices>>()
  const edit = useAction({
    title: 'Edit prices',
    run: () => getTagged('/prices'),
    onSuccess: current => setPrices(current),
  })
  const denied = useDenied('settings:write')
  return (
    <>
      <PageHeader
        title="Usage and cost"
        actions={
          <Button icon={<Pencil />} disabledReason={denied} busy={edit.isPending} onClick={() => edit.mutate()}>
            Edit prices
          </Button>
        }
      />
      <QueryState query={query} what="the usage">
        {rows => (
          <div className="flex flex-col gap-4 px-5 pb-5">
            <UsageChart rows={rows} />
            <ByProject rows={rows} />
          </div>
        )}
      </QueryState>
      {prices && <PricesDialog prices={prices} onClose={() => setPrices(undefined)} />}
    </>
  )
}

import { useQuery } from '@tanstack/react-query'
import { fetchBlob } from '../../api/client.ts'
import { readItems } from '../../api/query.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { ExportButton } from './ExportButton.tsx'
import { UsageChart } from './UsageChart.tsx'
import { monthLabel, NO_USAGE, USAGE_HEAD, usageCells } from './usage-view.ts'

export function ProjectUsage({ projectId: id }: { projectId: string }) {
  const query = useQuery(readItems(['usage', id], '/projects/{id}/usage', { params: { id } }))
  const load = () => fetchBlob('GET', '/projects/{id}/usage/export', { params: { id } })
  return (
    <QueryState query={query} what="the usage">
      {rows => (
        <div className="flex flex-col gap-4 p-5">
          <UsageChart rows={rows} />
          <Card
            title="Usage and cost"
            padded={false}
            actions={<ExportButton name={rows.at(-1)?.projectName ?? id} load={load} />}
          >
            <SimpleTable
              label="Usage and cost"
              head={['Month', ...USAGE_HEAD]}
              rows={rows
                .toReversed()
                .map(row => ({ key: row.month, cells: [monthLabel(row.month), ...usageCells(row)] }))}
              empty={NO_USAGE}
            />
          </Card>
        </div>
      )}
    </QueryState>
  )
}

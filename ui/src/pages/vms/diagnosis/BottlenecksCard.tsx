import type { ReactNode } from 'react'
import type { Vm, VmDiagnosis } from '../../../../../mgmt/api-types.ts'
import { TextLink } from '../../../components/Link.tsx'
import { Card } from '../../../ui/Card.tsx'
import { paths } from '../../../util/paths.ts'
import { formatMilliseconds, formatPercent, formatRate } from '../../../util/units.ts'
import { useDiagnosis } from './useDiagnosis.ts'

type Row = { key: string; name: ReactNode; value: string }

function Figures({ title, rows }: { title: string; rows: readonly Row[] }) {
  return (
    <div className="min-w-0">
      <h3 className="mb-1 truncate text-xs text-ink-3">{title}</h3>
      {rows.length === 0 && <p className="text-ink-2">None</p>}
      <dl>
        {rows.map(({ key, name, value }) => (
          <div key={key} className="flex justify-between gap-3 py-0.5">
            <dt className="truncate text-ink-2">{name}</dt>
            <dd className="num shrink-0">{value}</dd>
          </div>
        ))}
      </dl>
    </div>
  )
}

function Measured({ diagnosis: { load, swapInBytesPerSecond, limits, neighbours } }: { diagnosis: VmDiagnosis }) {
  if (load === null) return null
  const waits = {
    'CPU wait': formatPercent(load.cpuWaitPercent),
    'Memory wait': formatPercent(load.memoryWaitPercent),
    'Disk wait': `${formatPercent(load.diskWaitPercent)}, ${formatMilliseconds(load.diskLatencyMs)} per request`,
    'Guest swap-in rate': formatRate(swapInBytesPerSecond),
  }
  return (
    <div className="grid gap-x-10 gap-y-3 @[48rem]:grid-cols-3">
      <Figures title="Last minute" rows={Object.entries(waits).map(([name, value]) => ({ key: name, name, value }))} />
      <Figures
        title="Limits"
        rows={limits.map(({ name, limit, usedPercent }) => ({
          key: `${name} ${limit}`,
          name: `${name}: ${limit}`,
          value: `${formatPercent(usedPercent)} used`,
        }))}
      />
      <Figures
        title={`Busiest neighbours ${neighbours.kind === 'pools' ? 'in' : 'on'} ${neighbours.name}`}
        rows={neighbours.items.map(({ id, name, usage }) => ({
          key: id,
          name: <TextLink href={paths.vm(id)}>{name}</TextLink>,
          value: usage,
        }))}
      />
    </div>
  )
}

/** The figures behind the diagnosis of a running VM. The sentence of a slow one is at the top of the page. */
export function BottlenecksCard({ vm }: { vm: Vm }) {
  const diagnosis = useDiagnosis(vm)
  if (diagnosis === undefined) return null
  return (
    <Card title="Bottlenecks">
      <div className="@container flex flex-col gap-3">
        {diagnosis.status !== 'slow' && <p className="text-pretty">{diagnosis.sentence}</p>}
        <Measured diagnosis={diagnosis} />
      </div>
    </Card>
  )
}

import type { VmLoad } from '../../../../mgmt/api-types.ts'
import { Link } from '../../components/Link.tsx'
import { Card } from '../../ui/Card.tsx'
import { paths } from '../../util/paths.ts'
import { formatMiB, formatOperations, formatPercent, formatRate } from '../../util/units.ts'
import { highest } from './ranking.ts'

const COUNT = 5
const RANKINGS = [
  { title: 'Top CPU usage', figure: 'cpuPercent', format: formatPercent },
  { title: 'Top used memory', figure: 'memoryUsedMiB', format: formatMiB },
  { title: 'Top disk operations', figure: 'diskOpsPerSecond', format: formatOperations },
  { title: 'Top network traffic', figure: 'netBytesPerSecond', format: formatRate },
] as const

/** The busiest VMs of the last minute, for each resource. */
export function TopVms({ loads }: { loads: readonly VmLoad[] }) {
  if (loads.length === 0) return null
  return (
    <div className="grid gap-4 @[30rem]:grid-cols-2 @[60rem]:grid-cols-4">
      {RANKINGS.map(({ title, figure, format }) => {
        const top = highest(loads, load => load[figure], COUNT)
        const full = figure === 'cpuPercent' ? 100 : (top[0]?.value ?? 1)
        return (
          <Card key={figure} title={title}>
            {top.length === 0 && <p className="text-ink-3">None in the last minute.</p>}
            <ol className="flex flex-col gap-2">
              {top.map(({ load, value }) => (
                <li key={load.id}>
                  <Link href={paths.vm(load.id)} className="group flex flex-col gap-1">
                    <span className="flex justify-between gap-3">
                      <span className="truncate group-hover:underline">{load.name}</span>
                      <span className="num shrink-0 text-ink-2">{format(value)}</span>
                    </span>
                    <span aria-hidden className="h-1 overflow-hidden rounded-full bg-active">
                      <span className="block h-full bg-accent" style={{ width: `${(100 * value) / full}%` }} />
                    </span>
                  </Link>
                </li>
              ))}
            </ol>
          </Card>
        )
      })}
    </div>
  )
}

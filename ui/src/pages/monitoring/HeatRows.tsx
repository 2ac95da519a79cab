import type { HeatMap } from '../../../../mgmt/api-types.ts'
import { formatMetric, METRICS, type MetricName } from '../../../../mgmt/src/monitoring/insights/metrics.rules.ts'
import { BAD_FROM } from '../../../../mgmt/src/monitoring/insights/pressure.rules.ts'
import { Link } from '../../components/Link.tsx'
import { paths } from '../../util/paths.ts'

const calendar = new Intl.DateTimeFormat('en-GB', {
  day: 'numeric',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
})
const ROW = 'grid grid-cols-[5.5rem_minmax(0,1fr)] items-center gap-x-3 sm:grid-cols-[9rem_minmax(0,1fr)_5.5rem]'
/** Of a value of 0, which has to differ from a gap. */
const LEAST_OPACITY = 0.08

/** The value with the strongest colour. Percentages have a fixed scale, so that a quiet hour looks quiet. */
function fullScale(metric: MetricName, { items }: HeatMap): number {
  const peak = Math.max(0, ...items.map(({ values }) => Math.max(...values.map(value => value ?? 0))))
  if (METRICS[metric].unit !== '%') return peak || METRICS[metric].factor
  return metric.endsWith('WaitPercent') ? Math.max(BAD_FROM, peak) : 100
}

type Props = { target: 'hosts' | 'vms'; metric: MetricName; map: HeatMap }

/** A row of coloured steps for each host or VM. Its name leads to its charts of the same time. */
export function HeatRows({ target, metric, map }: Props) {
  const { start, stepSeconds, items, total } = map
  const steps = items[0]?.values.length
  if (steps === undefined) return <p className="py-6 text-center text-ink-3">No data for this period.</p>
  const full = fullScale(metric, map)
  const timeOf = (step: number) => calendar.format((start + step * stepSeconds) * 1000)
  const told = (value: number | null, step: number) =>
    `${value === null ? 'No data' : formatMetric(metric, value)} at ${timeOf(step)}`
  const chartsOf = (id: string) =>
    `${target === 'vms' ? `${paths.vm(id)}?` : `${paths.host(id, 'load')}&`}window=${steps * stepSeconds}`
  return (
    <>
      <ul>
        {items.map(({ id, name, average, values }) => {
          const peak = Math.max(...values.map(value => value ?? 0))
          return (
            <li key={id} className={ROW}>
              <Link href={chartsOf(id)} className="truncate py-0.5 hover:underline">
                {name}
              </Link>
              <div role="img" aria-label={`Peak: ${told(peak, values.indexOf(peak))}`} className="flex h-5 sm:gap-px">
                {values.map((value, step) => (
                  <span
                    // biome-ignore lint/suspicious/noArrayIndexKey: a step is its position
                    key={step}
                    title={told(value, step)}
                    className={value === null ? 'flex-1 bg-sunken' : 'flex-1 bg-accent'}
                    style={value === null ? {} : { opacity: LEAST_OPACITY + ((1 - LEAST_OPACITY) * value) / full }}
                  />
                ))}
              </div>
              <span className="num text-right text-xs text-ink-2 max-sm:hidden">{formatMetric(metric, average)}</span>
            </li>
          )
        })}
      </ul>
      <div className={`${ROW} mt-1 text-xs text-ink-3`}>
        <span className="num col-start-2 flex justify-between">
          <span>{timeOf(0)}</span>
          <span>now</span>
        </span>
        <span className="text-right max-sm:hidden">Average</span>
      </div>
      <p className="mt-2 flex flex-wrap items-center gap-x-2 text-xs text-ink-3">
        0
        <span aria-hidden className="h-2 w-20 rounded-xs bg-linear-to-r from-accent/8 to-accent" />
        {formatMetric(metric, full)}
        {total > items.length && (
          <span className="ml-auto">
            The {items.length} highest averages of {total}
          </span>
        )}
      </p>
    </>
  )
}

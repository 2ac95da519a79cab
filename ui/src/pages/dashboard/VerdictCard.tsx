import { useQuery } from '@tanstack/react-query'
import { Check, CircleAlert, TriangleAlert } from 'lucide-react'
import type { MapHost } from '../../../../mgmt/api-types.ts'
import { activeAlerts } from '../../api/alert-queries.ts'
import { failoverCapacity, highAvailability } from '../../api/failover-queries.ts'
import { queries } from '../../api/queries.ts'
import { Link } from '../../components/Link.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { Skeleton } from '../../ui/Skeleton.tsx'
import { cx } from '../../util/cx.ts'
import { formatBytes, plural } from '../../util/units.ts'
import { hostUsage, poolUsage } from './summary.ts'
import { type Verdict, verdictOf } from './verdict.ts'

const MARKS = {
  ok: { icon: <Check />, colours: 'bg-ok-soft text-ok' },
  warn: { icon: <TriangleAlert />, colours: 'bg-warn-soft text-warn' },
  bad: { icon: <CircleAlert />, colours: 'bg-bad-soft text-bad' },
}
const DOTS = { ok: 'bg-ok', warn: 'bg-warn', bad: 'bg-bad', neutral: 'bg-field' }

type Props = { hosts: readonly MapHost[]; slowVms: number }

/** Undefined until its evidence has arrived: "Healthy" must not be a guess. */
function useVerdict({ hosts, slowVms }: Props): Verdict | undefined {
  const cluster = useQuery(queries.cluster()).data
  const alerts = useQuery(activeAlerts()).data
  const failover = useQuery(highAvailability()).data
  const isProtected = failover?.enabled === true
  const capacity = useQuery({ ...failoverCapacity(), enabled: isProtected }).data
  if (cluster === undefined) return undefined
  const shortage = isProtected ? (capacity?.state.problem ?? null) : null
  const verdict = verdictOf({ cluster, hosts, alerts: alerts ?? [], failover, shortage, slowVms })
  return verdict.level === 'ok' && (alerts === undefined || (isProtected && !capacity)) ? undefined : verdict
}

function Headline({ level, title, facts }: Verdict) {
  return (
    <>
      <span
        aria-hidden
        className={cx('flex size-9 shrink-0 items-center justify-center rounded-full *:size-4.5', MARKS[level].colours)}
      >
        {MARKS[level].icon}
      </span>
      <div className="min-w-0">
        <h2 aria-live="polite" className="text-lg font-semibold wrap-anywhere">
          {title}
        </h2>
        <ul className="flex flex-wrap gap-x-4">
          {facts.map(({ text, tone, href }) => (
            <li key={text}>
              <Link href={href} className="flex min-h-6 items-center gap-1.5 text-ink-2 hover:text-ink hover:underline">
                <span aria-hidden className={cx('size-1.5 shrink-0 rounded-full', DOTS[tone])} />
                {text}
              </Link>
            </li>
          ))}
        </ul>
      </div>
    </>
  )
}

/** One verdict on the whole installation, and its usage of CPU, memory and storage. */
export function VerdictCard(props: Props) {
  const verdict = useVerdict(props)
  const { cpu, memory } = hostUsage(props.hosts)
  const storage = poolUsage(useQuery(queries.pools()).data ?? [])
  const bytes = ({ used, total }: typeof memory) => `${formatBytes(used)} of ${formatBytes(total)}`
  return (
    <section
      aria-label="Status"
      className={cx(
        'flex flex-wrap items-center gap-x-8 gap-y-3 rounded-md border px-4 py-3',
        verdict?.level === 'bad' && 'border-bad',
      )}
    >
      <div className="flex min-w-0 flex-1 basis-80 items-center gap-3">
        {verdict ? <Headline {...verdict} /> : <Skeleton className="h-12 w-64" />}
      </div>
      <div className="grid basis-full grid-cols-3 gap-x-5 xl:basis-104">
        <h2 className="sr-only">Capacity</h2>
        <Meter label="CPU" value={cpu.share} detail={`${Math.round(cpu.used)} of ${plural(cpu.total, 'thread')}`} />
        <Meter label="Memory" value={memory.share} detail={bytes(memory)} />
        <Meter label="Storage" value={storage.share} detail={bytes(storage)} />
      </div>
    </section>
  )
}

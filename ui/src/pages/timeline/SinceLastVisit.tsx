import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import type { Timeline } from '../../../../mgmt/api-types.ts'
import { useSession } from '../../api/can.ts'
import { newestEntries } from '../../api/timeline-queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { Link, TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { Card } from '../../ui/Card.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { formatDateTime } from '../../util/time.ts'
import { PROBLEMS, statusOf } from './labels.ts'
import { noteVisit, type Visit } from './last-visit.ts'

const ROWS = 6
const COUNTED = 20

function counted(list: Timeline | undefined, noun: string): string[] {
  const count = list?.items.length ?? 0
  return count === 0 ? [] : [`${count}${list?.nextPage ? '+' : ''} ${noun}${count === 1 ? '' : 's'}`]
}

function Summary({ visit }: { visit: Visit }) {
  const since = new Date(visit.previous).toISOString()
  const filters = [{ kind: 'failover' }, { status: PROBLEMS }, {}] as const
  const failovers = useQuery(newestEntries({ since, ...filters[0] }, COUNTED)).data
  const problems = useQuery(newestEntries({ since, ...filters[1] }, COUNTED)).data
  const recent = useQuery(newestEntries({ since }, ROWS))
  // Routine must not crowd out what went wrong.
  const rows = [failovers, problems, recent.data]
    .flatMap((list, index) =>
      (list?.items ?? []).slice(0, index === 0 ? ROWS / 2 : ROWS).map(entry => ({ entry, filter: filters[index] })),
    )
    .filter(({ entry }, index, all) => all.findIndex(other => other.entry.id === entry.id) === index)
    .slice(0, ROWS)
    .sort((a, b) => b.entry.at.localeCompare(a.entry.at))
  const trouble = [...counted(failovers, 'failover'), ...counted(problems, 'problem')].join(' and ')
  return (
    <Card
      title={visit.isFirst ? 'In the last 24 hours' : 'Since you were last here'}
      padded={false}
      actions={
        <span className="flex gap-3 text-xs">
          <TextLink href={paths.timeline({ period: 'night' })}>Last night</TextLink>
          <TextLink href={paths.timeline()}>View all</TextLink>
        </span>
      }
    >
      <QueryState query={recent} what="the timeline">
        {({ gaps }) => (
          <>
            <p className="px-4 py-2 text-ink-2">
              {failovers && problems && `${trouble || 'No problems'} since ${formatDateTime(since).slice(0, 16)}.`}
              {gaps.length > 0 && ` Records of ${gaps.map(({ hostName }) => hostName).join(', ')} may be missing.`}
            </p>
            <ul>
              {rows.map(({ entry, filter }) => (
                <li key={entry.id} className="border-t">
                  <Link
                    href={paths.timeline({ period: 'custom', since, ...filter, entry: entry.id })}
                    className="flex min-h-9 items-center gap-3 px-4 py-1 hover:bg-sunken"
                  >
                    <span className="min-w-0 flex-1 wrap-anywhere">{entry.sentence}</span>
                    <StateBadge {...statusOf(entry, gaps)} />
                    <span className="w-24 text-right text-xs text-ink-3 max-sm:hidden">
                      <Ago at={entry.at} />
                    </span>
                  </Link>
                </li>
              ))}
            </ul>
          </>
        )}
      </QueryState>
    </Card>
  )
}

/** The failovers, problems and latest events since the user's previous visit of this page. */
export function SinceLastVisit() {
  const user = useSession()?.username
  const visit = useMemo(() => (user === undefined ? undefined : noteVisit(user)), [user])
  return visit && <Summary visit={visit} />
}

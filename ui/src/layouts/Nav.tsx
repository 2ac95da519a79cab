import { useQuery } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import { activeAlerts } from '../api/alert-queries.ts'
import { useSession } from '../api/can.ts'
import { useRecommendationCount } from '../api/placement-queries.ts'
import { queries } from '../api/queries.ts'
import { isOpen } from '../api/task-state.ts'
import { SEVERITIES } from '../components/alerts/severities.ts'
import { Link } from '../components/Link.tsx'
import { navStore } from '../stores/panels.ts'
import { Badge, type Tone } from '../ui/Badge.tsx'
import { cx } from '../util/cx.ts'
import { paths } from '../util/paths.ts'
import { Brand } from './Brand.tsx'
import { isCurrent, type NavSection, offeredGroups, offeredPages } from './nav-items.ts'
import { useLastView } from './visits.ts'

/** A tone highlights the entry as needing attention. */
type Count = { value: number | undefined; tone?: Tone | undefined; unit?: string }

function Counter({ value, tone, unit }: Count) {
  if (!value) return null
  return tone ? (
    <Badge tone={tone}>
      {value}
      {unit && <span className="sr-only"> {unit}</span>}
    </Badge>
  ) : (
    <span className="num text-xs text-ink-3">{value}</span>
  )
}

function Entry({ section, counts }: { section: NavSection; counts: Record<string, Count> }) {
  const pathname = useLocation({ select: location => location.pathname })
  const lastView = useLastView()
  const href = offeredPages(section, useSession())[0]?.href ?? paths.dashboard()
  const count = counts[href]
  const current = section.pages.some(page => isCurrent(page, pathname))
  const Icon = section.icon
  return (
    <li>
      <Link
        href={lastView(href)}
        aria-current={current ? 'page' : undefined}
        onClick={() => navStore.set(false)}
        className={cx(
          'flex h-7.5 items-center gap-2.5 rounded-sm px-2 pointer-coarse:h-10',
          current ? 'bg-active font-medium text-ink' : 'text-ink-2 hover:bg-hover hover:text-ink',
        )}
      >
        <Icon aria-hidden strokeWidth={1.75} className={cx('size-4 shrink-0', current ? 'text-ink' : 'text-ink-3')} />
        <span className="flex-1 truncate">{section.label}</span>
        {count && <Counter {...count} />}
      </Link>
    </li>
  )
}

/** From the list while a page reads that. */
function useVmCount(): number | undefined {
  const list = useQuery({ ...queries.vms(), enabled: false })
  const count = useQuery(queries.vmCount())
  return list.dataUpdatedAt > count.dataUpdatedAt ? list.data?.length : count.data?.total
}

/** Main navigation: a sidebar, or an overlay on phones. */
export function Nav() {
  const session = useSession()
  const vms = useVmCount()
  const recommendations = useRecommendationCount()
  const openTasks = useQuery(queries.tasks()).data?.filter(isOpen).length
  const alerts = useQuery(activeAlerts()).data?.filter(alert => alert.acknowledged === null)
  const counts: Record<string, Count> = {
    [paths.alerts()]: { value: alerts?.length, tone: alerts?.[0] && SEVERITIES[alerts[0].severity].tone },
    [paths.vms()]: { value: vms },
    [paths.cluster()]: { value: recommendations, tone: 'info', unit: 'recommended migrations' },
    [paths.tasks()]: { value: openTasks },
  }
  return (
    <div className="flex h-full flex-col gap-4 overflow-y-auto px-2.5 pb-3">
      <Link
        href={paths.dashboard()}
        className="flex h-12 shrink-0 items-center px-2"
        aria-label="LimiQuantix, dashboard"
      >
        <Brand />
      </Link>
      <nav aria-label="Main" className="flex flex-1 flex-col gap-4">
        {offeredGroups(session).map(group => (
          <div key={group.label ?? 'top'}>
            {group.label && <h2 className="px-2 pb-1 text-2xs font-medium text-ink-3">{group.label}</h2>}
            <ul className="flex flex-col gap-px">
              {group.sections.map(section => (
                <Entry key={section.label} section={section} counts={counts} />
              ))}
            </ul>
          </div>
        ))}
      </nav>
      {session && (
        <p className="px-2 text-2xs text-ink-3">
          <span className="block truncate font-medium text-ink-2">{session.hostName}</span>
          <span className="num">Version {session.version}</span>
        </p>
      )}
    </div>
  )
}

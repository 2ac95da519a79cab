import { Bell, LifeBuoy, ListChecks, type LucideIcon, PencilLine } from 'lucide-react'
import type { TimelineEntry, TimelineGap } from '../../../../mgmt/api-types.ts'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { formatDateTime } from '../../util/time.ts'
import { changeLabel, KINDS, statusOf } from './labels.ts'

const ICONS: Record<TimelineEntry['kind'], LucideIcon> = {
  task: ListChecks,
  failover: LifeBuoy,
  alert: Bell,
  audit: PencilLine,
}
const SHOWN_CHANGES = 3
const calendar = new Intl.DateTimeFormat('en-GB', { dateStyle: 'full' })

type Props = {
  label: string
  entries: readonly TimelineEntry[]
  gaps: readonly TimelineGap[]
  /** Adds the action and the address of each request. */
  isAudit: boolean
  onOpen: (entry: TimelineEntry) => void
}

function summaryOf({ changes, message }: TimelineEntry): string | null {
  const more = changes.length > SHOWN_CHANGES ? [`${changes.length - SHOWN_CHANGES} more`] : []
  return message ?? [...changes.slice(0, SHOWN_CHANGES).map(changeLabel), ...more].join(' · ')
}

function Row({ entry, gaps, isAudit, onOpen }: Omit<Props, 'label' | 'entries'> & { entry: TimelineEntry }) {
  const Icon = ICONS[entry.kind]
  const summary = summaryOf(entry)
  return (
    <tr className="relative border-b align-baseline *:py-2 hover:bg-sunken">
      <td className="pl-5 font-mono text-xs text-ink-3">
        <time dateTime={entry.at}>{formatDateTime(entry.at).slice(11)}</time>
      </td>
      <td className="relative pr-3 pl-6">
        <Icon role="img" aria-label={KINDS[entry.kind]} className="absolute top-2.5 left-0 size-3.5 text-ink-3" />
        <button
          type="button"
          onClick={() => onOpen(entry)}
          className="block w-full cursor-pointer rounded-xs text-left wrap-anywhere after:absolute after:inset-0"
        >
          {entry.sentence}
        </button>
        {summary && <p className="truncate text-xs text-ink-2">{summary}</p>}
        <span className="text-xs sm:hidden">
          <StateBadge {...statusOf(entry, gaps)} />
        </span>
      </td>
      {isAudit && <td className="truncate pr-3 font-mono text-xs text-ink-2 max-lg:hidden">{entry.request?.action}</td>}
      {isAudit && <td className="truncate pr-3 text-ink-2 max-xl:hidden">{entry.request?.from}</td>}
      <td className="truncate pr-3 text-ink-2 max-md:hidden">{entry.host?.name}</td>
      <td className="pr-5 max-sm:hidden">
        <StateBadge {...statusOf(entry, gaps)} />
      </td>
    </tr>
  )
}

/** Entries as sentences, grouped by day. */
export function EntryTable({ label, entries, ...rest }: Props) {
  const days = Map.groupBy(entries, ({ at }) => calendar.format(new Date(at)))
  return (
    <table aria-label={label} className="w-full table-fixed text-left">
      <thead className="text-xs text-ink-3">
        <tr className="h-8 border-y *:font-medium">
          <th scope="col" className="w-24 pl-5">
            Time
          </th>
          <th scope="col">Event</th>
          {rest.isAudit && (
            <th scope="col" className="w-52 max-lg:hidden">
              Action
            </th>
          )}
          {rest.isAudit && (
            <th scope="col" className="w-32 max-xl:hidden">
              Source
            </th>
          )}
          <th scope="col" className="w-32 max-md:hidden">
            Host
          </th>
          <th scope="col" className="w-32 max-sm:hidden">
            Status
          </th>
        </tr>
      </thead>
      {[...days].map(([day, ofDay]) => (
        <tbody key={day}>
          <tr className="border-b bg-sunken">
            <th scope="rowgroup" colSpan={2} className="h-7 pl-5 text-xs font-medium text-ink-2">
              {day}
            </th>
            {rest.isAudit && <td className="max-lg:hidden" />}
            {rest.isAudit && <td className="max-xl:hidden" />}
            <td className="max-md:hidden" />
            <td className="max-sm:hidden" />
          </tr>
          {ofDay.map(entry => (
            <Row key={entry.id} entry={entry} {...rest} />
          ))}
        </tbody>
      ))}
    </table>
  )
}

import { formatDuration } from '../../../../automation/commands/text.ts'
import type { TimelineEntry, TimelineGap } from '../../../../mgmt/api-types.ts'
import { ButtonLink, TextLink } from '../../components/Link.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { SidePanel } from '../../ui/SidePanel.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { pathOf, paths } from '../../util/paths.ts'
import { formatDateTime } from '../../util/time.ts'
import { fieldLabel, isOfSilentHost, KINDS, statusOf, valueLabel } from './labels.ts'

function ObjectLink({ object }: { object: TimelineEntry['objects'][number] }) {
  const href = pathOf(object)
  const name = object.name || object.id
  return href === undefined ? <span>{name}</span> : <TextLink href={href}>{name}</TextLink>
}

function Changes({ changes }: Pick<TimelineEntry, 'changes'>) {
  return (
    <table aria-label="Changes" className="w-full table-fixed text-left wrap-anywhere">
      <thead className="text-xs text-ink-3">
        <tr>
          {['Setting', 'Before', 'After'].map(name => (
            <th key={name} scope="col" className="pb-1 font-medium">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {changes.map(({ field, from, to, hidden }) => (
          <tr key={field} className="border-t align-top *:py-1.5 *:pr-3">
            <th scope="row" className="font-normal text-ink-2">
              {fieldLabel(field)}
            </th>
            {hidden ? (
              <td colSpan={2} className="text-ink-3">
                Changed. Secrets are not recorded.
              </td>
            ) : (
              <>
                <td className="text-ink-2">{from === null ? '–' : valueLabel(from)}</td>
                <td>{to === null ? '–' : valueLabel(to)}</td>
              </>
            )}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Details({ entry, gaps }: { entry: TimelineEntry; gaps: readonly TimelineGap[] }) {
  const { at, status, message, user, host, objects, changes, task, request, sealedAt } = entry
  const badge = statusOf(entry, gaps)
  const links = objects.map(object => <ObjectLink key={object.id} object={object} />)
  const seconds = task && status !== 'running' ? (Date.parse(at) - Date.parse(task.createdAt)) / 1000 : undefined
  return (
    <div className="flex flex-col gap-4">
      {message && <Notice tone={badge.tone === 'bad' || badge.tone === 'warn' ? badge.tone : 'info'}>{message}</Notice>}
      {changes.length > 0 && <Changes changes={changes} />}
      <PropertiesTable
        items={[
          { label: 'Status', value: <StateBadge {...badge} /> },
          { label: 'Time', value: formatDateTime(at) },
          seconds === undefined ? null : { label: 'Duration', value: formatDuration(seconds) },
          user === null ? null : { label: 'User', value: user },
          host && { label: 'Host', value: <ObjectLink object={host} /> },
          links.length === 0
            ? null
            : { label: 'Objects', value: <span className="flex flex-wrap gap-x-3">{links}</span> },
          request ? { label: 'Action', value: <span className="font-mono text-xs">{request.action}</span> } : null,
          request ? { label: 'Source', value: request.from } : null,
          request ? { label: 'Request', value: <CopyText text={request.id} label="request ID" /> } : null,
          sealedAt ? { label: 'Chained', value: `${formatDateTime(sealedAt)}, after an update` } : null,
        ]}
      />
      {task && task.log.length > 0 && (
        <ol aria-label="Log" className="num font-mono text-xs leading-5 text-ink-2">
          {task.log.map(line => (
            <li key={`${line.at} ${line.message}`} className="flex gap-3">
              <span className="shrink-0 text-ink-3">{formatDateTime(line.at).slice(11)}</span>
              <span className="min-w-0 break-words">{line.message}</span>
            </li>
          ))}
        </ol>
      )}
    </div>
  )
}

type Props = { entry: TimelineEntry | undefined; gaps: readonly TimelineGap[]; onClose: () => void }

/** Everything that is known about an entry, with links to its objects. */
export function EntryPanel({ entry, gaps, onClose }: Props) {
  const taskId = entry && !isOfSilentHost(entry, gaps) ? (entry.task?.id ?? entry.request?.taskId) : undefined
  const href = entry?.page ?? (taskId && paths.task(taskId))
  return (
    <SidePanel
      open={entry !== undefined}
      onClose={onClose}
      title={<span className="wrap-anywhere">{entry?.sentence ?? 'Entry'}</span>}
      description={entry && KINDS[entry.kind]}
      footer={href && <ButtonLink href={href}>{entry?.page ? 'Show the cause' : 'Show the task'}</ButtonLink>}
    >
      {entry && <Details entry={entry} gaps={gaps} />}
    </SidePanel>
  )
}

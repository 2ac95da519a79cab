import { BellOff } from 'lucide-react'
import type { ReactNode } from 'react'
import type { Alert } from '../../../../mgmt/api-types.ts'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { formatDateTime } from '../../util/time.ts'
import { Ago } from '../Ago.tsx'
import { TextLink } from '../Link.tsx'
import { SEVERITIES } from './severities.ts'

function History({ alert: { raisedAt, endedAt, earlier, acknowledged } }: { alert: Alert }) {
  return (
    <p className="mt-0.5 text-xs text-ink-3">
      Raised <Ago at={raisedAt} />
      {endedAt && (
        <>
          {' · '}Resolved <Ago at={endedAt} />
        </>
      )}
      {earlier.length > 0 && ` · Occurred ${earlier.length + 1} times`}
      {acknowledged && (
        <>
          {' · '}Acknowledged by {acknowledged.by} <Ago at={acknowledged.at} />
          {acknowledged.comment && `: ${acknowledged.comment}`}
        </>
      )}
    </p>
  )
}

type Props = { alert: Alert; silencedUntil?: string | undefined; actions?: ReactNode }

/** An alert in a list: what is wrong, as a link to where it is, and what to do. */
export function AlertRow({ alert, silencedUntil, actions }: Props) {
  const { tone, label } = SEVERITIES[alert.severity]
  return (
    <li className="flex flex-wrap items-start gap-x-3 gap-y-1.5 border-b px-4 py-2.5 last:border-b-0">
      <span className="w-24 shrink-0">
        <StateBadge tone={alert.endedAt === null ? tone : 'neutral'} label={label} />
      </span>
      <div className="min-w-0 flex-1 basis-60 text-pretty wrap-anywhere">
        <TextLink href={alert.page} className="font-medium">
          {alert.title}
        </TextLink>
        <p className="text-ink-2">{alert.message}</p>
        <History alert={alert} />
        {silencedUntil && (
          <p className="mt-0.5 flex items-center gap-1 text-xs text-ink-2">
            <BellOff aria-hidden className="size-3.5" />
            Silenced until {formatDateTime(silencedUntil)}
          </p>
        )}
      </div>
      {actions}
    </li>
  )
}

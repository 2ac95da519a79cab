import { type ReactNode, useState } from 'react'
import type { Alert } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { AlertRow } from '../../components/alerts/AlertRow.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { useSilencedUntil } from './useSilencedUntil.ts'

/** Rows differ in height, so they cannot be virtual like those of a table. */
const AT_ONCE = 100

type Props = {
  alerts: readonly Alert[]
  empty: ReactNode
  onAcknowledge: (alert: Alert) => void
  onSilence: (alert: Alert) => void
}

function Row({ alert, onAcknowledge, onSilence }: Pick<Props, 'onAcknowledge' | 'onSilence'> & { alert: Alert }) {
  const denied = useDenied('tasks:write')
  const silencedUntil = useSilencedUntil(alert)
  const actions = alert.endedAt === null && alert.acknowledged === null && (
    <span className="flex gap-1">
      {silencedUntil === undefined && (
        <Button
          size="sm"
          variant="ghost"
          aria-label={`Silence: ${alert.title}`}
          disabledReason={denied}
          onClick={() => onSilence(alert)}
        >
          Silence…
        </Button>
      )}
      <Button
        size="sm"
        aria-label={`Acknowledge: ${alert.title}`}
        disabledReason={denied}
        onClick={() => onAcknowledge(alert)}
      >
        Acknowledge…
      </Button>
    </span>
  )
  return <AlertRow alert={alert} silencedUntil={silencedUntil} actions={actions} />
}

export function AlertList({ alerts, empty, ...handlers }: Props) {
  const [shown, setShown] = useState(AT_ONCE)
  if (alerts.length === 0) return empty
  return (
    <div className="flex flex-col gap-3 px-5 pt-4 pb-6">
      <Card padded={false}>
        <ul>
          {alerts.slice(0, shown).map(alert => (
            <Row key={alert.id} alert={alert} {...handlers} />
          ))}
        </ul>
      </Card>
      {alerts.length > shown && (
        <Button className="self-center" onClick={() => setShown(shown + AT_ONCE)}>
          Show more
        </Button>
      )}
    </div>
  )
}

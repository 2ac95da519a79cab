import { type ReactNode, useState } from 'react'
import type { Alert } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { AlertRow } from '../../components/alerts/AlertRow.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'

/** Rows differ in height, so they cannot be virtual like those of a table. */
const AT_ONCE = 100

type Props = {
  alerts: readonly Alert[]
  empty: ReactNode
  onAcknowledge: (alert: Alert) => void
  onSilence: (alert: Alert) => void
}

export function AlertList({ alerts, empty, onAcknowledge, onSilence }: Props) {
  const [shown, setShown] = useState(AT_ONCE)
  const denied = useDenied('tasks:write')
  if (alerts.length === 0) return empty
  const actionsOf = (alert: Alert) =>
    alert.endedAt === null &&
    alert.acknowledged === null && (
      <span className="flex gap-1">
        <Button
          size="sm"
          variant="ghost"
          aria-label={`Silence: ${alert.title}`}
          disabledReason={denied}
          onClick={() => onSilence(alert)}
        >
          Silence…
        </Button>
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
  return (
    <div className="flex flex-col gap-3 px-5 pt-4 pb-6">
      <Card padded={false}>
        <ul>
          {alerts.slice(0, shown).map(alert => (
            <AlertRow key={alert.id} alert={alert} actions={actionsOf(alert)} />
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

import { useQuery } from '@tanstack/react-query'
import { activeAlerts } from '../../api/alert-queries.ts'
import { queries } from '../../api/queries.ts'
import { AlertRow } from '../../components/alerts/AlertRow.tsx'
import { TextLink } from '../../components/Link.tsx'
import { QueryError } from '../../components/QueryState.tsx'
import { Card } from '../../ui/Card.tsx'
import { paths } from '../../util/paths.ts'

const SHOWN = 3

/** The most urgent alerts; nothing while there are none. */
export function AlertsCard() {
  const query = useQuery(activeAlerts())
  const cluster = useQuery(queries.cluster()).data
  if (query.isError && !query.data) return <QueryError query={query} what="the alerts" />
  // For this host, the banner above every page already shows it.
  const alerts = query.data?.filter(({ kind, resource }) => kind !== 'cut-off' || resource.id !== cluster?.hostId) ?? []
  if (alerts.length === 0) return null
  return (
    <Card
      title="Alerts"
      padded={false}
      actions={
        <TextLink href={paths.alerts()} className="text-xs">
          {alerts.length > SHOWN ? `View ${alerts.length - SHOWN} more` : 'View all'}
        </TextLink>
      }
    >
      <ul>
        {alerts.slice(0, SHOWN).map(alert => (
          <AlertRow key={alert.id} alert={alert} />
        ))}
      </ul>
    </Card>
  )
}

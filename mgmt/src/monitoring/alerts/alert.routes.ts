import { listedFor } from '../../core/api/access.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { paginate } from '../../core/api/page.ts'
import { Alert, AlertAcknowledge, AlertList, AlertQuery } from '../../model/alerts/alert.schema.ts'
import type { AlertService } from './alert.service.ts'

/** `/alerts`: active alerts, and those of the last 30 days. */
export const alertRoutes =
  (service: AlertService): Routes =>
  api => {
    const { route } = operationsOf(api, 'alerts')

    route('GET /alerts', {
      operationId: 'listAlerts',
      summary: 'List alerts, newest first',
      query: AlertQuery,
      response: AlertList,
      permission: 'hosts:read',
      sites: 'open',
      members: 'any',
      shows: 'alerts',
      run: ({ query, request }) => {
        const { present } = query
        const isWanted = ({ endedAt }: Alert) => present === undefined || (endedAt === null) === (present === 'true')
        return paginate(
          service.list().filter(isWanted).filter(listedFor(request)),
          query,
          ({ raisedAt, id }) => `${raisedAt} ${id}`,
          'descending',
        )
      },
    })
    route('POST /alerts/:id/actions/acknowledge', {
      operationId: 'acknowledgeAlert',
      summary: 'Acknowledge an alert, so that others see it is being handled',
      body: AlertAcknowledge,
      response: Alert,
      permission: 'tasks:write',
      sites: 'open',
      audit: 'alert.acknowledge',
      run: ({ id, body, by }) => service.acknowledge(id, body.comment, by),
    })
  }

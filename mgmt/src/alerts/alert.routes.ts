import { listedFor } from '../core/api/access.ts'
import { IdParams } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { paginate } from '../core/api/page.ts'
import { Alert, AlertAcknowledge, AlertList, AlertQuery } from './alert.schema.ts'
import type { AlertService } from './alert.service.ts'

const tags = ['alerts']

/** `/alerts`: active alerts, and those of the last 30 days. */
export const alertRoutes =
  (service: AlertService): Routes =>
  api => {
    api.get(
      '/alerts',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listAlerts',
          tags,
          summary: 'List alerts, newest first',
          querystring: AlertQuery,
          response: { 200: AlertList },
        },
      },
      request => {
        const { present } = request.query
        const isWanted = ({ endedAt }: Alert) => present === undefined || (endedAt === null) === (present === 'true')
        return paginate(
          service.list().filter(isWanted).filter(listedFor(request)),
          request.query,
          ({ raisedAt, id }) => `${raisedAt} ${id}`,
          'descending',
        )
      },
    )
    api.post(
      '/alerts/:id/actions/acknowledge',
      {
        config: { permission: 'tasks:write', audit: 'alert.acknowledge' },
        schema: {
          operationId: 'acknowledgeAlert',
          tags,
          summary: 'Acknowledge an alert, so that others see it is being handled',
          params: IdParams,
          body: AlertAcknowledge,
          response: { 200: Alert },
        },
      },
      async ({ params, body, principal }) =>
        await service.acknowledge(params.id, body.comment, { name: principal?.name ?? 'unknown' }),
    )
  }

import { IdParams, ListQuery } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginate } from '../../core/api/page.ts'
import { Change, ChangeList } from './change.schema.ts'
import type { ChangeService } from './change.service.ts'

const tags = ['changes']

/** `/changes`: pending changes, to be confirmed or reverted. */
export function changeRoutes(changes: ChangeService): Routes {
  return api => {
    api.get(
      '/changes',
      {
        schema: {
          operationId: 'listPendingChanges',
          tags,
          summary: 'List the last pending change of every host',
          querystring: ListQuery,
          response: { 200: ChangeList },
        },
        config: { permission: 'hosts:read' },
      },
      async request => {
        const all = [...changes.list(), ...(await fromOtherHosts<Change>(request, 'changes'))]
        return paginate(all, request.query, change => change.id)
      },
    )

    api.get(
      '/changes/:id',
      {
        schema: {
          operationId: 'getPendingChange',
          tags,
          summary: 'Get a pending change',
          params: IdParams,
          response: { 200: Change },
        },
        config: { permission: 'hosts:read' },
      },
      async request => changes.get(request.params.id),
    )

    api.post(
      '/changes/:id/actions/confirm',
      {
        schema: {
          operationId: 'confirmPendingChange',
          tags,
          summary: 'Confirm a change, from a connection that was opened after it took effect',
          params: IdParams,
          response: { 200: Change },
        },
        config: { permission: 'settings:write', audit: 'change.confirm', idempotent: false },
      },
      async (request, reply) => {
        try {
          return await changes.confirm(request.params.id, request.connectedAtMs())
        } catch (error) {
          // Closing the connection makes the client open a new one, which proves that the host is reachable.
          if (error instanceof ApiError && error.code === 'new_connection_required') request.endConnection(reply)
          throw error
        }
      },
    )

    api.post(
      '/changes/:id/actions/revert',
      {
        schema: {
          operationId: 'revertPendingChange',
          tags,
          summary: 'Revert a change now',
          params: IdParams,
          response: { 202: Change },
        },
        config: { permission: 'settings:write', audit: 'change.revert' },
      },
      async (request, reply) => {
        reply.code(202)
        return await changes.revert(request.params.id, { name: request.principal?.name ?? 'unknown' })
      },
    )
  }
}

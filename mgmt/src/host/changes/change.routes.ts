import { ListQuery } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginate } from '../../core/api/page.ts'
import { forwardedBy } from '../../core/http/forwarded.ts'
import { Change, ChangeList } from './change.schema.ts'
import type { ChangeService } from './change.service.ts'

/** `/changes`: pending changes, to be confirmed or reverted. */
export function changeRoutes(changes: ChangeService): Routes {
  return api => {
    const { route } = operationsOf(api, 'changes')

    route('GET /changes', {
      operationId: 'listPendingChanges',
      summary: 'List the last pending change of every host',
      query: ListQuery,
      response: ChangeList,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ query, request }) => {
        const all = [...changes.list(), ...(await fromOtherHosts<Change>(request, 'changes'))]
        return paginate(all, query, change => change.id)
      },
    })

    route('GET /changes/:id', {
      operationId: 'getPendingChange',
      summary: 'Get a pending change',
      response: Change,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => changes.get(id),
    })

    route('POST /changes/:id/actions/confirm', {
      operationId: 'confirmPendingChange',
      summary: 'Confirm a change, from a connection that was opened after it took effect',
      response: Change,
      permission: 'settings:write',
      sites: 'open',
      audit: 'change.confirm',
      idempotent: false,
      run: async ({ id, request, reply }) => {
        try {
          return await changes.confirm(id, request.connectedAtMs(), forwardedBy(request.raw)?.address)
        } catch (error) {
          // Closing the connection makes the client open a new one, which proves that the host is reachable.
          if (error instanceof ApiError && error.code === 'new_connection_required') request.endConnection(reply)
          throw error
        }
      },
    })

    route('POST /changes/:id/actions/revert', {
      operationId: 'revertPendingChange',
      summary: 'Revert a change now',
      response: { 202: Change },
      permission: 'settings:write',
      sites: 'open',
      audit: 'change.revert',
      run: async ({ id, by, reply }) => {
        reply.code(202)
        return await changes.revert(id, by)
      },
    })
  }
}

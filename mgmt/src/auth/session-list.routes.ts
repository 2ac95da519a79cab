import type { FastifyRequest } from 'fastify'
import { callerMay } from '../core/api/access.ts'
import { ListQuery } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { pagesOfOtherHosts } from '../core/api/other-hosts.ts'
import { paginate } from '../core/api/page.ts'
import { type ActiveSession, ActiveSessionList, SessionParams } from './auth.schema.ts'
import { sessionIdIn } from './caller.ts'
import type { SessionStore } from './sessions.ts'

/** The longest page of a list. */
const LISTED_PER_HOST = 1_000

const manages = (request: FastifyRequest, { username }: { username: string }): boolean =>
  callerMay(request, 'settings:write') || (request.principal?.via === 'session' && request.principal.name === username)

/** Each host keeps its own sessions, so that logging in needs no quorum. */
export const sessionListRoutes =
  (sessions: SessionStore, hostId: string): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    route('GET /sessions', {
      operationId: 'listSessions',
      summary: 'List your sessions on all hosts that respond; for administrators, those of all users',
      query: ListQuery,
      response: ActiveSessionList,
      permission: 'self',
      sites: 'closed',
      run: async ({ query, request }) => {
        const currentId = sessionIdIn(request)
        const own = sessions.list().map(each => ({ ...each, hostId, current: each.id === currentId }))
        const others = await pagesOfOtherHosts<ActiveSession>(request, `sessions?limit=${LISTED_PER_HOST}`)
        const visible = [...own, ...others.flatMap(({ items }) => items)]
          .filter(each => manages(request, each))
          .sort((a, b) => (a.id < b.id ? -1 : 1))
        return paginate(visible, query, ({ id }) => id)
      },
    })

    route('DELETE /hosts/:id/sessions/:sessionId', {
      operationId: 'endSession',
      summary: 'End one of your sessions; administrators can end those of all users',
      params: SessionParams,
      permission: 'self',
      sites: 'closed',
      audit: 'session.end',
      run: ({ sessionId, id, request }) => {
        const session = sessions.list().find(({ id }) => id === sessionId)
        if (id !== hostId || session === undefined || !manages(request, session))
          throw new ApiError('not_found', 'This host has no such session. It may have ended already.')
        sessions.endById(session.id)
      },
    })
  }

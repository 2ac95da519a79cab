import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { callerMay } from '../core/api/access.ts'
import { ListQuery } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { pagesOfOtherHosts } from '../core/api/other-hosts.ts'
import { paginate } from '../core/api/page.ts'
import { type ActiveSession, ActiveSessionList, SessionParams } from './auth.schema.ts'
import { sessionIdIn } from './caller.ts'
import type { SessionStore } from './sessions.ts'

const tags = ['auth']
/** The longest page of a list. */
const LISTED_PER_HOST = 1_000

const manages = (request: FastifyRequest, { username }: { username: string }): boolean =>
  callerMay(request, 'settings:write') || (request.principal?.via === 'session' && request.principal.name === username)

/** Each host keeps its own sessions, so that logging in needs no quorum. */
export const sessionListRoutes =
  (sessions: SessionStore, hostId: string): Routes =>
  api => {
    api.get(
      '/sessions',
      {
        config: { permission: 'self' },
        schema: {
          operationId: 'listSessions',
          summary: 'List your sessions on all hosts that respond; for administrators, those of all users',
          tags,
          querystring: ListQuery,
          response: { 200: ActiveSessionList },
        },
      },
      async request => {
        const currentId = sessionIdIn(request)
        const own = sessions.list().map(each => ({ ...each, hostId, current: each.id === currentId }))
        const others = await pagesOfOtherHosts<ActiveSession>(request, `sessions?limit=${LISTED_PER_HOST}`)
        const visible = [...own, ...others.flatMap(({ items }) => items)]
          .filter(each => manages(request, each))
          .sort((a, b) => (a.id < b.id ? -1 : 1))
        return paginate(visible, request.query, ({ id }) => id)
      },
    )

    api.delete(
      '/hosts/:id/sessions/:sessionId',
      {
        config: { permission: 'self', audit: 'session.end' },
        schema: {
          operationId: 'endSession',
          summary: 'End one of your sessions; administrators can end those of all users',
          tags,
          params: SessionParams,
          response: { 204: z.undefined() },
        },
      },
      (request, reply) => {
        const { params } = request
        const session = sessions.list().find(({ id }) => id === params.sessionId)
        if (params.id !== hostId || session === undefined || !manages(request, session))
          throw new ApiError('not_found', 'This host has no such session. It may have ended already.')
        sessions.endById(session.id)
        return reply.code(204).send()
      },
    )
  }

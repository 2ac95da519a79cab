import { z } from 'zod'
import { IdParams, ListQuery } from '../core/api/common.schema.ts'
import { ApiError, notFound } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { paginate } from '../core/api/page.ts'
import type { EventHub } from '../core/events/event-hub.ts'
import type { Level } from '../core/level/level.ts'
import { ApiTokenCreated, ApiTokenList, PersonalTokenCreate } from './auth.schema.ts'
import type { AuthService } from './auth.service.ts'
import { clientOf, userOf } from './caller.ts'
import type { TokenStore } from './tokens.ts'

const tags = ['auth']

/** Every user can create tokens that have the user's own permissions. */
export const personalTokenRoutes =
  (tokens: TokenStore, events: EventHub, level: Level, auth: AuthService): Routes =>
  api => {
    const tokensOf = (user: string) => tokens.list().filter(({ owner, personal }) => personal && owner === user)

    api.get(
      '/account/tokens',
      {
        config: { permission: 'self' },
        schema: {
          operationId: 'listPersonalTokens',
          summary: 'List your personal API tokens',
          tags,
          querystring: ListQuery,
          response: { 200: ApiTokenList },
        },
      },
      request => paginate(tokensOf(userOf(request)), request.query, ({ id }) => id),
    )

    api.post(
      '/account/tokens',
      {
        config: { permission: 'self', audit: 'token.create', idempotent: false },
        schema: {
          operationId: 'createPersonalToken',
          summary: 'Create an API token with your own permissions',
          tags,
          body: PersonalTokenCreate,
          response: { 201: ApiTokenCreated },
        },
      },
      async (request, reply) => {
        const owner = userOf(request)
        level.require(2, 'A personal API token')
        await auth.confirmForToken(owner, request.body.password, clientOf(request))
        // Tasks and the audit log identify a token by its name alone.
        const name = `${owner}/${request.body.name}`
        const created = await tokens.create({ ...request.body, name, role: 'none' }, { owner, personal: true })
        // A reset may have ended the session, and revoked the other tokens, while this one was being stored.
        if (!request.stillAllowed()) {
          await tokens.delete(created.token.id)
          throw new ApiError('unauthenticated', 'Your session has ended. Log in again.')
        }
        events.resource('tokens', created.token.id, 'created')
        return reply.code(201).send(created)
      },
    )

    api.delete(
      '/account/tokens/:id',
      {
        config: { permission: 'self', audit: 'token.delete' },
        schema: {
          operationId: 'deletePersonalToken',
          summary: 'Delete one of your personal API tokens',
          tags,
          params: IdParams,
          response: { 204: z.undefined() },
        },
      },
      async (request, reply) => {
        const { id } = request.params
        if (!tokensOf(userOf(request)).some(token => token.id === id)) throw notFound('token', id)
        await tokens.delete(id)
        events.resource('tokens', id, 'deleted')
        return reply.code(204).send()
      },
    )
  }

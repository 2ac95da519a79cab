import { ListQuery } from '../core/api/common.schema.ts'
import { ApiError, notFound } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { paginate } from '../core/api/page.ts'
import type { EventHub } from '../core/events/event-hub.ts'
import { ApiTokenCreated, ApiTokenList, PersonalTokenCreate } from './auth.schema.ts'
import type { AuthService } from './auth.service.ts'
import { clientOf, userOf } from './caller.ts'
import type { TokenStore } from './tokens.ts'

/** Every user can create tokens that have the user's own permissions. */
export const personalTokenRoutes =
  (tokens: TokenStore, events: EventHub, auth: AuthService): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    const tokensOf = (user: string) => tokens.list().filter(({ owner, personal }) => personal && owner === user)

    route('GET /account/tokens', {
      operationId: 'listPersonalTokens',
      summary: 'List your personal API tokens',
      query: ListQuery,
      response: ApiTokenList,
      permission: 'self',
      sites: 'closed',
      run: ({ query, request }) => paginate(tokensOf(userOf(request)), query, ({ id }) => id),
    })

    route('POST /account/tokens', {
      operationId: 'createPersonalToken',
      summary: 'Create an API token with your own permissions',
      body: PersonalTokenCreate,
      response: { 201: ApiTokenCreated },
      permission: 'self',
      sites: 'closed',
      audit: 'token.create',
      idempotent: false,
      run: async ({ body, request, reply }) => {
        const owner = userOf(request)
        await auth.confirmForToken(owner, body.password, clientOf(request))
        // Tasks and the audit log identify a token by its name alone.
        const name = `${owner}/${body.name}`
        const created = await tokens.create({ ...body, name, role: 'none' }, { owner, personal: true })
        // A reset may have ended the session, and revoked the other tokens, while this one was being stored.
        if (!request.stillAllowed()) {
          await tokens.delete(created.token.id)
          throw new ApiError('unauthenticated', 'Your session has ended. Log in again.')
        }
        events.resource('tokens', created.token.id, 'created')
        return reply.send(created)
      },
    })

    route('DELETE /account/tokens/:id', {
      operationId: 'deletePersonalToken',
      summary: 'Delete one of your personal API tokens',
      permission: 'self',
      sites: 'closed',
      audit: 'token.delete',
      run: async ({ id, request }) => {
        if (!tokensOf(userOf(request)).some(token => token.id === id)) throw notFound('token', id)
        await tokens.delete(id)
        events.resource('tokens', id, 'deleted')
      },
    })
  }

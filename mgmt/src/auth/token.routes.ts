import { NamedListQuery } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { paginate } from '../core/api/page.ts'
import type { EventHub } from '../core/events/event-hub.ts'
import { ApiTokenCreate, ApiTokenCreated, ApiTokenList } from './auth.schema.ts'
import type { AuthService } from './auth.service.ts'
import { clientOf } from './caller.ts'
import type { Directory } from './directory.port.ts'
import type { SecurityService } from './security/security.service.ts'
import type { TokenStore } from './tokens.ts'
import { ADMINISTRATOR } from './user.rules.ts'

export const tokenRoutes =
  (tokens: TokenStore, events: EventHub, directory: Directory, auth: AuthService, security: SecurityService): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    route('GET /tokens', {
      operationId: 'listTokens',
      summary: 'List API tokens',
      query: NamedListQuery,
      response: ApiTokenList,
      permission: 'settings:read',
      sites: 'open',
      run: ({ query }) => paginate(tokens.list(), query, token => token.id),
    })

    route('POST /tokens', {
      operationId: 'createToken',
      summary: 'Create an API token',
      body: ApiTokenCreate,
      response: { 201: ApiTokenCreated },
      // The response contains the secret, so it must not be stored for repeated requests.
      permission: 'settings:write',
      sites: 'closed',
      audit: 'token.create',
      idempotent: false,
      run: async ({ body, request, reply }) => {
        const { principal } = request
        if (principal?.via === 'session') await auth.confirmForToken(principal.name, body.password, clientOf(request))
        // Its successor would survive the reset that revokes it.
        else if (security.current().requirePasswordForTokens && tokens.get(principal?.id ?? '')?.personal)
          throw new ApiError('forbidden', 'A personal token cannot create tokens. Log in with your password.')
        const caller = principal?.via === 'session' ? principal.name : tokens.get(principal?.id ?? '')?.owner
        const owner = body.owner ?? caller ?? ADMINISTRATOR
        if (directory.roleOfUser(owner) === undefined)
          throw new ApiError('invalid_request', `There is no active user named "${owner}".`, {
            details: { field: 'owner' },
          })
        const created = await tokens.create(body, { owner })
        events.resource('tokens', created.token.id, 'created')
        return reply.send(created)
      },
    })

    route('DELETE /tokens/:id', {
      operationId: 'deleteToken',
      summary: 'Delete an API token',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'token.delete',
      run: async ({ id }) => {
        await tokens.delete(id)
        events.resource('tokens', id, 'deleted')
      },
    })
  }

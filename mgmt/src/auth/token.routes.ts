import { z } from 'zod'
import { IdParams, NamedListQuery } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { paginate } from '../core/api/page.ts'
import type { EventHub } from '../core/events/event-hub.ts'
import type { Level } from '../core/level/level.ts'
import { ApiTokenCreate, ApiTokenCreated, ApiTokenList } from './auth.schema.ts'
import type { AuthService } from './auth.service.ts'
import { clientOf } from './caller.ts'
import type { Directory } from './directory.port.ts'
import { requireLevelFor } from './role-level.ts'
import type { SecurityService } from './security/security.service.ts'
import type { TokenStore } from './tokens.ts'
import { ADMINISTRATOR } from './user.rules.ts'

const tags = ['auth']

export const tokenRoutes =
  (
    tokens: TokenStore,
    events: EventHub,
    level: Level,
    directory: Directory,
    auth: AuthService,
    security: SecurityService,
  ): Routes =>
  api => {
    api.get(
      '/tokens',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'listTokens',
          summary: 'List API tokens',
          tags,
          querystring: NamedListQuery,
          response: { 200: ApiTokenList },
        },
      },
      ({ query }) => paginate(tokens.list(), query, token => token.id),
    )

    api.post(
      '/tokens',
      {
        // The response contains the secret, so it must not be stored for repeated requests.
        config: { permission: 'settings:write', audit: 'token.create', idempotent: false },
        schema: {
          operationId: 'createToken',
          summary: 'Create an API token',
          tags,
          body: ApiTokenCreate,
          response: { 201: ApiTokenCreated },
        },
      },
      async (request, reply) => {
        const { principal, body } = request
        requireLevelFor(level, body.role)
        if (principal?.via === 'session') await auth.confirmForToken(principal.name, body.password, clientOf(request))
        // Its successor would survive the reset that revokes it.
        else if (security.current().requirePasswordForTokens && tokens.get(principal?.id ?? '')?.personal)
          throw new ApiError('forbidden', 'A personal token cannot create tokens. Log in with your password.')
        // Not the calling user: scripts rely on tokens that outlive their creator.
        const owner = body.owner ?? tokens.get(principal?.id ?? '')?.owner ?? ADMINISTRATOR
        if (directory.roleOfUser(owner) === undefined)
          throw new ApiError('invalid_request', `There is no active user named "${owner}".`, {
            details: { field: 'owner' },
          })
        // A host of level 1 would ignore the owner.
        if (owner !== ADMINISTRATOR) level.require(2, 'A token of another owner than admin')
        const created = await tokens.create(body, owner === ADMINISTRATOR ? {} : { owner })
        events.resource('tokens', created.token.id, 'created')
        return reply.code(201).send(created)
      },
    )

    api.delete(
      '/tokens/:id',
      {
        config: { permission: 'settings:write', audit: 'token.delete' },
        schema: {
          operationId: 'deleteToken',
          summary: 'Delete an API token',
          tags,
          params: IdParams,
          response: { 204: z.undefined() },
        },
      },
      async (request, reply) => {
        await tokens.delete(request.params.id)
        events.resource('tokens', request.params.id, 'deleted')
        return reply.code(204).send()
      },
    )
  }

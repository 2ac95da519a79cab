import { z } from 'zod'
import { IdParams, NamedListQuery } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { paginate } from '../core/api/page.ts'
import type { EventHub } from '../core/events/event-hub.ts'
import { ApiTokenCreate, ApiTokenCreated, ApiTokenList } from './auth.schema.ts'
import type { TokenStore } from './tokens.ts'

const tags = ['auth']

export const tokenRoutes =
  (tokens: TokenStore, events: EventHub): Routes =>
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
        const created = await tokens.create(request.body)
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

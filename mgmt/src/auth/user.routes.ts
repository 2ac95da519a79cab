import { z } from 'zod'
import { NamedListQuery } from '../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
import { paginate } from '../core/api/page.ts'
import type { EventHub } from '../core/events/event-hub.ts'
import { PasswordReset, User, UserCreate, UserList, UserParams, UserUpdate } from './user.schema.ts'
import type { UserService } from './user.service.ts'

const tags = ['auth']

/** `/users`: they have names instead of ids, which the audit log shows too. */
export const userRoutes =
  (users: UserService, events: EventHub): Routes =>
  api => {
    const changed = () => events.resource('settings', 'users', 'updated')

    api.get(
      '/users',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'listUsers',
          summary: 'List users',
          tags,
          querystring: NamedListQuery,
          response: { 200: UserList },
        },
      },
      ({ query }) => paginate(users.list(), query, user => user.name),
    )

    api.post(
      '/users',
      {
        // The request contains a password, so it must not be stored for repeated requests.
        config: { permission: 'settings:write', audit: 'user.create', idempotent: false },
        schema: {
          operationId: 'createUser',
          summary: 'Create a user',
          tags,
          body: UserCreate,
          response: { 201: User },
        },
      },
      async (request, reply) => {
        const user = await users.create(request.body)
        changed()
        return reply
          .code(201)
          .header('location', `/api/v1/users/${encodeURIComponent(user.name)}`)
          .send(user)
      },
    )

    api.get(
      '/users/:name',
      {
        config: { permission: 'settings:read' },
        schema: { operationId: 'getUser', summary: 'Get a user', tags, params: UserParams, response: { 200: User } },
      },
      async (request, reply) => {
        const { user, revision } = await users.get(request.params.name)
        reply.header('etag', etagOf(revision))
        return user
      },
    )

    api.patch(
      '/users/:name',
      {
        config: { permission: 'settings:write', audit: 'user.update' },
        schema: {
          operationId: 'updateUser',
          summary: 'Change a user; changing the role or disabling the user ends their sessions',
          tags,
          params: UserParams,
          body: UserUpdate,
          response: { 200: User },
        },
      },
      async request => {
        const { name } = request.params
        const { revision } = await users.get(name)
        requireIfMatch(request, revision)
        const user = await users.update(name, request.body, revision, request.principal)
        changed()
        return user
      },
    )

    api.delete(
      '/users/:name',
      {
        config: { permission: 'settings:write', audit: 'user.delete' },
        schema: {
          operationId: 'deleteUser',
          summary: 'Delete a user',
          tags,
          params: UserParams,
          response: { 204: z.undefined() },
        },
      },
      async (request, reply) => {
        const { name } = request.params
        const { revision } = await users.get(name)
        requireIfMatch(request, revision)
        await users.delete(name, revision, request.principal)
        changed()
        return reply.code(204).send()
      },
    )

    api.post(
      '/users/:name/actions/reset-password',
      {
        config: { permission: 'settings:write', audit: 'user.reset-password', idempotent: false },
        schema: {
          operationId: 'resetUserPassword',
          summary: 'Set a new password for a user; ends their sessions and revokes their personal tokens',
          tags,
          params: UserParams,
          body: PasswordReset,
          response: { 204: z.undefined() },
        },
      },
      async (request, reply) => {
        await users.resetPassword(request.params.name, request.body.newPassword)
        return reply.code(204).send()
      },
    )

    api.post(
      '/users/:name/actions/reset-two-factor',
      {
        config: { permission: 'settings:write', audit: 'user.reset-two-factor' },
        schema: {
          operationId: 'resetUserTwoFactor',
          summary: 'Remove the second factors of a user; ends their sessions and revokes their personal tokens',
          tags,
          params: UserParams,
          response: { 204: z.undefined() },
        },
      },
      async (request, reply) => {
        await users.resetTwoFactor(request.params.name, request.principal)
        changed()
        return reply.code(204).send()
      },
    )
  }

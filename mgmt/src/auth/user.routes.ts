import { NamedListQuery } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { paginate } from '../core/api/page.ts'
import type { EventHub } from '../core/events/event-hub.ts'
import { PasswordReset, User, UserCreate, UserList, UserParams, UserUpdate } from './user.schema.ts'
import type { UserService } from './user.service.ts'

/** `/users`: they have names instead of ids, which the audit log shows too. */
export const userRoutes =
  (users: UserService, events: EventHub): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    const changed = () => events.resource('settings', 'users', 'updated')

    route('GET /users', {
      operationId: 'listUsers',
      summary: 'List users',
      query: NamedListQuery,
      response: UserList,
      permission: 'settings:read',
      sites: 'open',
      run: ({ query }) => paginate(users.list(), query, user => user.name),
    })

    route('POST /users', {
      operationId: 'createUser',
      summary: 'Create a user',
      body: UserCreate,
      response: { 201: User },
      sets: ['Location'],
      // The request contains a password, so it must not be stored for repeated requests.
      permission: 'settings:write',
      sites: 'closed',
      audit: 'user.create',
      idempotent: false,
      run: async ({ body, reply }) => {
        const user = await users.create(body)
        changed()
        return reply
          .code(201)
          .header('location', `/api/v1/users/${encodeURIComponent(user.name)}`)
          .send(user)
      },
    })

    route('GET /users/:name', {
      operationId: 'getUser',
      summary: 'Get a user',
      params: UserParams,
      response: User,
      sets: ['ETag'],
      permission: 'settings:read',
      sites: 'open',
      run: async ({ name, etag }) => {
        const { user, revision } = await users.get(name)
        etag(revision)
        return user
      },
    })

    route('PATCH /users/:name', {
      operationId: 'updateUser',
      summary: 'Change a user; changing the role or disabling the user ends their sessions',
      params: UserParams,
      body: UserUpdate,
      response: User,
      ifMatch: 'required',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'user.update',
      run: async ({ name, body, ifMatch, request }) => {
        const { revision } = await users.get(name)
        ifMatch(revision)
        const user = await users.update(name, body, revision, request.principal)
        changed()
        return user
      },
    })

    route('DELETE /users/:name', {
      operationId: 'deleteUser',
      summary: 'Delete a user',
      params: UserParams,
      ifMatch: 'required',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'user.delete',
      run: async ({ name, ifMatch, request }) => {
        const { revision } = await users.get(name)
        ifMatch(revision)
        await users.delete(name, revision, request.principal)
        changed()
      },
    })

    route('POST /users/:name/actions/reset-password', {
      operationId: 'resetUserPassword',
      summary: 'Set a new password for a user; ends their sessions and revokes their personal tokens',
      params: UserParams,
      body: PasswordReset,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'user.reset-password',
      idempotent: false,
      run: ({ name, body }) => users.resetPassword(name, body.newPassword),
    })

    route('POST /users/:name/actions/reset-two-factor', {
      operationId: 'resetUserTwoFactor',
      summary: 'Remove the second factors of a user; ends their sessions and revokes their personal tokens',
      params: UserParams,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'user.reset-two-factor',
      run: async ({ name, request }) => {
        await users.resetTwoFactor(name, request.principal)
        changed()
      },
    })
  }

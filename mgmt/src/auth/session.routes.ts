import { digestOf } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { PUBLIC_BODY } from '../core/api/public-body.ts'
import {
  AccountSshKeys,
  AccountSshKeysUpdate,
  ChangePasswordRequest,
  LoginRequest,
  Session,
  SetupRequest,
  SetupStatus,
} from './auth.schema.ts'
import { type AuthService, ENDED_COOKIE } from './auth.service.ts'
import { clientOf, noteLogin, tokenOf, userOf } from './caller.ts'

export const sessionRoutes =
  (auth: AuthService): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    route('GET /setup', {
      operationId: 'getSetupStatus',
      summary: 'Get whether this host needs to be set up',
      response: SetupStatus,
      permission: 'public',
      sites: 'open',
      customerPort: true,
      run: () => auth.setupStatus(),
    })

    route('POST /setup', {
      operationId: 'setUpHost',
      summary: 'Set up this host and log in',
      body: SetupRequest,
      response: Session,
      sets: ['Set-Cookie'],
      permission: 'public',
      sites: 'closed',
      audit: 'setup',
      idempotent: false,
      ...PUBLIC_BODY,
      run: async ({ body, request, reply }) => {
        const { session, cookie } = await auth.setup(body, clientOf(request))
        reply.header('set-cookie', cookie)
        return session
      },
    })

    route('POST /session', {
      operationId: 'logIn',
      summary: 'Log in',
      description:
        'If the user has a second factor, the error `second_factor_required` asks for the same request with `code` or `passkey`.',
      body: LoginRequest,
      response: Session,
      sets: ['Set-Cookie'],
      permission: 'public',
      sites: 'closed',
      customerPort: true,
      audit: 'session.create',
      idempotent: false,
      ...PUBLIC_BODY,
      run: async ({ body, request, reply }) => {
        const { session, cookie } = await auth.login(body, clientOf(request))
        noteLogin(request, session)
        reply.header('set-cookie', cookie)
        return session
      },
    })

    route('GET /session', {
      operationId: 'getSession',
      summary: 'Get the current session',
      response: Session,
      permission: 'self',
      sites: 'closed',
      beforeEnrolment: true,
      run: ({ request }) => {
        userOf(request)
        return auth.session(tokenOf(request))
      },
    })

    route('DELETE /session', {
      operationId: 'logOut',
      summary: 'Log out',
      sets: ['Set-Cookie'],
      permission: 'self',
      sites: 'closed',
      audit: 'session.delete',
      beforeEnrolment: true,
      run: ({ request, reply }) => {
        userOf(request)
        auth.logout(tokenOf(request))
        return reply.header('set-cookie', ENDED_COOKIE).code(204).send()
      },
    })

    route('GET /account/ssh-keys', {
      operationId: 'getSshKeys',
      summary: 'Get the stored public SSH keys for new guests',
      response: AccountSshKeys,
      sets: ['ETag'],
      permission: 'self',
      sites: 'closed',
      run: async ({ etag, request }) => {
        const sshKeys = await auth.sshKeys(userOf(request))
        etag(digestOf(sshKeys))
        return { sshKeys }
      },
    })

    route('PUT /account/ssh-keys', {
      operationId: 'setSshKeys',
      summary: 'Store public SSH keys for new guests',
      body: AccountSshKeysUpdate,
      response: AccountSshKeys,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'self',
      sites: 'closed',
      audit: 'account.set-ssh-keys',
      run: async ({ body, honourIfMatch, etag, request }) => {
        const revision = async () => digestOf(await auth.sshKeys(userOf(request)))
        await honourIfMatch(revision, () => auth.rememberSshKeys(userOf(request), body.sshKeys))
        etag(await revision())
        return body
      },
    })

    route('POST /account/actions/change-password', {
      operationId: 'changePassword',
      summary: 'Change your password; ends all other sessions',
      body: ChangePasswordRequest,
      response: Session,
      sets: ['Set-Cookie'],
      permission: 'self',
      sites: 'closed',
      audit: 'account.change-password',
      idempotent: false,
      run: async ({ body, request, reply }) => {
        const { session, cookie } = await auth.changePassword(userOf(request), body, clientOf(request))
        reply.header('set-cookie', cookie)
        return session
      },
    })
  }

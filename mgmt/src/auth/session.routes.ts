import { z } from 'zod'
import { digestOf, etagOf, honourIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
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

const tags = ['auth']

export const sessionRoutes =
  (auth: AuthService): Routes =>
  api => {
    api.get(
      '/setup',
      {
        config: { permission: 'public' },
        schema: {
          operationId: 'getSetupStatus',
          summary: 'Get whether this host needs to be set up',
          tags,
          response: { 200: SetupStatus },
        },
      },
      () => auth.setupStatus(),
    )

    api.post(
      '/setup',
      {
        ...PUBLIC_BODY,
        config: { permission: 'public', audit: 'setup', idempotent: false },
        schema: {
          operationId: 'setUpHost',
          summary: 'Set up this host and log in',
          tags,
          body: SetupRequest,
          response: { 200: Session },
        },
      },
      async (request, reply) => {
        const { session, cookie } = await auth.setup(request.body, clientOf(request))
        reply.header('set-cookie', cookie)
        return session
      },
    )

    api.post(
      '/session',
      {
        ...PUBLIC_BODY,
        config: { permission: 'public', audit: 'session.create', idempotent: false },
        schema: {
          operationId: 'logIn',
          summary: 'Log in',
          description:
            'If the user has a second factor, the error `second_factor_required` asks for the same request with `code` or `passkey`.',
          tags,
          body: LoginRequest,
          response: { 200: Session },
        },
      },
      async (request, reply) => {
        const { session, cookie } = await auth.login(request.body, clientOf(request))
        noteLogin(request, session)
        reply.header('set-cookie', cookie)
        return session
      },
    )

    api.get(
      '/session',
      {
        config: { permission: 'self', beforeEnrolment: true },
        schema: { operationId: 'getSession', summary: 'Get the current session', tags, response: { 200: Session } },
      },
      request => {
        userOf(request)
        return auth.session(tokenOf(request))
      },
    )

    api.delete(
      '/session',
      {
        config: { permission: 'self', audit: 'session.delete', beforeEnrolment: true },
        schema: { operationId: 'logOut', summary: 'Log out', tags, response: { 204: z.undefined() } },
      },
      (request, reply) => {
        userOf(request)
        auth.logout(tokenOf(request))
        return reply.header('set-cookie', ENDED_COOKIE).code(204).send()
      },
    )

    api.get(
      '/account/ssh-keys',
      {
        config: { permission: 'self' },
        schema: {
          operationId: 'getSshKeys',
          summary: 'Get the stored public SSH keys for new guests',
          tags,
          response: { 200: AccountSshKeys },
        },
      },
      async (request, reply) => {
        const sshKeys = await auth.sshKeys(userOf(request))
        reply.header('etag', etagOf(digestOf(sshKeys)))
        return { sshKeys }
      },
    )

    api.put(
      '/account/ssh-keys',
      {
        config: { permission: 'self', audit: 'account.set-ssh-keys' },
        schema: {
          operationId: 'setSshKeys',
          summary: 'Store public SSH keys for new guests',
          tags,
          body: AccountSshKeysUpdate,
          response: { 200: AccountSshKeys },
        },
      },
      async (request, reply) => {
        const revision = async () => digestOf(await auth.sshKeys(userOf(request)))
        await honourIfMatch(request, revision, () => auth.rememberSshKeys(userOf(request), request.body.sshKeys))
        reply.header('etag', etagOf(await revision()))
        return request.body
      },
    )

    api.post(
      '/account/actions/change-password',
      {
        config: { permission: 'self', audit: 'account.change-password', idempotent: false },
        schema: {
          operationId: 'changePassword',
          summary: 'Change your password; ends all other sessions',
          tags,
          body: ChangePasswordRequest,
          response: { 200: Session },
        },
      },
      async (request, reply) => {
        const { session, cookie } = await auth.changePassword(userOf(request), request.body, clientOf(request))
        reply.header('set-cookie', cookie)
        return session
      },
    )
  }

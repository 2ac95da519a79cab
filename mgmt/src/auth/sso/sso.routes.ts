import type { Routes } from '../../core/api/http.ts'
import { PUBLIC_BODY } from '../../core/api/public-body.ts'
import { Session } from '../auth.schema.ts'
import type { AuthService } from '../auth.service.ts'
import { cookieOf } from '../authenticate.ts'
import { clientOf, noteLogin, originOf } from '../caller.ts'
import { settingsRoutes } from '../settings.routes.ts'
import { SsoCallback, SsoRedirect, SsoSettings, SsoUpdate } from './sso.schema.ts'
import type { SsoService } from './sso.service.ts'

const COOKIE = '__Host-lqx-sso'
/** Enough for a login with a second factor. */
const MAX_AGE_S = 900

const cookie = (value: string, maxAge: number) =>
  `${COOKIE}=${value}; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=${maxAge}`

export const ssoRoutes =
  (sso: SsoService, auth: AuthService): Routes =>
  api => {
    api.get(
      '/session/single-sign-on',
      {
        config: { permission: 'public' },
        schema: {
          operationId: 'startSingleSignOn',
          summary: 'Get the login page of the single sign-on provider',
          description: 'The provider sends the browser back to `/login` on this host.',
          tags: ['auth'],
          response: { 200: SsoRedirect },
        },
      },
      async (request, reply) => {
        const { url, secret } = await sso.begin(originOf(request))
        reply.header('set-cookie', cookie(secret, MAX_AGE_S))
        return { url }
      },
    )

    api.post(
      '/session/single-sign-on',
      {
        ...PUBLIC_BODY,
        config: { permission: 'public', audit: 'session.create', idempotent: false },
        schema: {
          operationId: 'completeSingleSignOn',
          summary: 'Complete a login after the redirect from the single sign-on provider',
          tags: ['auth'],
          body: SsoCallback,
          response: { 200: Session },
        },
      },
      async (request, reply) => {
        const secret = cookieOf(request.headers.cookie, COOKIE)
        const { query } = request.body
        const user = await sso.complete({ query, secret, origin: originOf(request) }, request.clientAddress)
        const login = auth.begin(user.name, clientOf(request), user.login)
        noteLogin(request, login.session)
        reply.header('set-cookie', [login.cookie, cookie('', 0)])
        return login.session
      },
    )

    settingsRoutes(api, {
      path: 'single-sign-on',
      operation: 'SingleSignOnSettings',
      summaries: {
        get: 'Get the single sign-on settings',
        put: 'Change the single sign-on settings; verifies the provider before enabling it',
      },
      schemas: { settings: SsoSettings, update: SsoUpdate },
      service: sso,
    })
  }

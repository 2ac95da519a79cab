import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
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
    const { route } = operationsOf(api, 'auth')

    route('GET /session/single-sign-on', {
      operationId: 'startSingleSignOn',
      summary: 'Get the login page of the single sign-on provider',
      description: 'The provider sends the browser back to `/login` on this host.',
      response: SsoRedirect,
      sets: ['Set-Cookie'],
      permission: 'public',
      sites: 'closed',
      customerPort: true,
      run: async ({ request, reply }) => {
        const { url, secret } = await sso.begin(originOf(request))
        reply.header('set-cookie', cookie(secret, MAX_AGE_S))
        return { url }
      },
    })

    route('POST /session/single-sign-on', {
      operationId: 'completeSingleSignOn',
      summary: 'Complete a login after the redirect from the single sign-on provider',
      body: SsoCallback,
      response: Session,
      sets: ['Set-Cookie'],
      permission: 'public',
      sites: 'closed',
      customerPort: true,
      audit: 'session.create',
      idempotent: false,
      ...PUBLIC_BODY,
      run: async ({ body, request, reply }) => {
        const secret = cookieOf(request.headers.cookie, COOKIE)
        const { query } = body
        const user = await sso.complete({ query, secret, origin: originOf(request) }, request.clientAddress)
        const login = auth.begin(user.name, clientOf(request), user.login)
        noteLogin(request, login.session)
        reply.header('set-cookie', [login.cookie, cookie('', 0)])
        return login.session
      },
    })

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

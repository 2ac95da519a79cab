import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { PUBLIC_BODY, publicBody } from '../../core/api/public-body.ts'
import { Session } from '../auth.schema.ts'
import type { AuthService } from '../auth.service.ts'
import { cookieOf } from '../authenticate.ts'
import { clientOf, noteLogin, originOf } from '../caller.ts'
import { settingsRoutes } from '../settings.routes.ts'
import { SsoRedirect } from '../sso/sso.schema.ts'
import { SamlSettings, SamlStatus, SamlUpdate } from './saml.schema.ts'
import type { SamlService } from './saml.service.ts'

const COOKIE = '__Host-lqx-saml'
/** Enough for a login with a second factor. */
const MAX_AGE_S = 900
/** Enough for several hundred groups. */
const MAX_RESPONSE_BYTES = 96 * 1024
const FORM = 'application/x-www-form-urlencoded'

/** It has to accompany the form that the provider's page posts. */
const cookie = (value: string, maxAge: number) =>
  `${COOKIE}=${value}; Path=/; Secure; HttpOnly; SameSite=None; Max-Age=${maxAge}`
const secretOf = ({ headers }: FastifyRequest) => cookieOf(headers.cookie, COOKIE) ?? ''

export const samlRoutes =
  (saml: SamlService, auth: AuthService): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    api.addContentTypeParser(FORM, { parseAs: 'string' }, (_request, body, done) => done(null, body))

    route('GET /session/saml', {
      operationId: 'startSamlLogin',
      summary: 'Get the login page of the SAML provider',
      response: SsoRedirect,
      sets: ['Set-Cookie'],
      permission: 'public',
      sites: 'closed',
      customerPort: true,
      run: async ({ request, reply }) => {
        const { url, secret } = await saml.begin(originOf(request))
        reply.header('set-cookie', cookie(secret, MAX_AGE_S))
        return { url }
      },
    })

    route('POST /session/saml/acs', {
      operationId: 'receiveSamlResponse',
      summary: 'Receive the response of the SAML provider, and redirect to the login page',
      consumes: [FORM],
      response: { 303: z.undefined() },
      permission: 'public',
      sites: 'closed',
      customerPort: true,
      crossSite: true,
      audit: 'session.saml-response',
      idempotent: false,
      ...publicBody(MAX_RESPONSE_BYTES),
      run: async ({ body, request, reply }) => {
        const response = typeof body === 'string' && new URLSearchParams(body).get('SAMLResponse')
        const secret = secretOf(request)
        if (response && secret !== '') await saml.receive(response, secret, clientOf(request))
        return reply.redirect('/login?from=saml', 303)
      },
    })

    route('POST /session/saml', {
      operationId: 'completeSamlLogin',
      summary: 'Complete a login after the response of the SAML provider',
      response: Session,
      sets: ['Set-Cookie'],
      permission: 'public',
      sites: 'closed',
      customerPort: true,
      audit: 'session.create',
      idempotent: false,
      ...PUBLIC_BODY,
      run: async ({ request, reply }) => {
        const user = await saml.complete(secretOf(request))
        const login = auth.begin(user.name, clientOf(request), user.login)
        noteLogin(request, login.session)
        reply.header('set-cookie', [login.cookie, cookie('', 0)])
        return login.session
      },
    })

    route('GET /settings/saml/status', {
      operationId: 'getSamlStatus',
      tags: ['settings'],
      summary: 'Get the signing certificates of the SAML provider, and when its metadata was loaded',
      response: SamlStatus,
      permission: 'settings:read',
      sites: 'open',
      run: () => saml.status(),
    })

    settingsRoutes(api, {
      path: 'saml',
      operation: 'SamlSettings',
      summaries: { get: 'Get the SAML settings', put: 'Change the SAML settings' },
      schemas: { settings: SamlSettings, update: SamlUpdate },
      service: saml,
    })
  }

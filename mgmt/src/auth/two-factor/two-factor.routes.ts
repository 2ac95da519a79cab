import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import type { AuthService } from '../auth.service.ts'
import { clientOf, originOf, sessionIdIn, tokenOf, userOf } from '../caller.ts'
import { settingsRoutes } from '../settings.routes.ts'
import type { EnrolmentService } from './enrolment.service.ts'
import {
  FactorAdded,
  FactorRemoval,
  PasskeyConfirmation,
  PasskeyEnrolment,
  PasswordConfirmation,
  RecoveryCodes,
  TotpConfirmation,
  TotpEnrolment,
  TwoFactorSettings,
  TwoFactorStatus,
} from './two-factor.schema.ts'

/** Requests and responses contain secrets, so they must not be stored for repeated requests. */
const configOf = (action: string) =>
  ({ permission: 'self', beforeEnrolment: true, audit: `account.${action}`, idempotent: false }) as const

export const twoFactorRoutes =
  (enrolment: EnrolmentService, auth: AuthService): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    /** An unattended browser must not be enough to change how its user logs in. */
    const confirmedUser = async (request: FastifyRequest & { body: { password: string } }) => {
      await auth.confirmPassword(userOf(request), request.body.password, clientOf(request))
      return userOf(request)
    }
    const added = (request: FastifyRequest, reply: FastifyReply, recoveryCodes: string[]) => {
      // Only the first factor ends sessions, this one included.
      if (recoveryCodes.length === 0) return { session: auth.session(tokenOf(request)), recoveryCodes }
      const { session, cookie } = auth.restart(userOf(request), clientOf(request))
      reply.header('set-cookie', cookie)
      return { session, recoveryCodes }
    }

    route('GET /account/two-factor', {
      operationId: 'getTwoFactorStatus',
      summary: 'Get your second factors',
      response: TwoFactorStatus,
      permission: 'self',
      sites: 'closed',
      beforeEnrolment: true,
      run: ({ request }) => enrolment.status(userOf(request)),
    })

    route('POST /account/two-factor/actions/begin-totp', {
      operationId: 'beginTotp',
      summary: 'Get a new secret for an authenticator app',
      body: PasswordConfirmation,
      response: TotpEnrolment,
      ...configOf('begin-totp'),
      sites: 'closed',
      run: async ({ request }) => enrolment.beginTotp(await confirmedUser(request), sessionIdIn(request)),
    })

    route('POST /account/two-factor/actions/add-totp', {
      operationId: 'addTotp',
      summary: 'Add the authenticator app with its first code; a first factor ends all other sessions',
      body: TotpConfirmation,
      response: FactorAdded,
      ...configOf('add-totp'),
      sites: 'closed',
      run: async ({ body, request, reply }) =>
        added(request, reply, await enrolment.confirmTotp(userOf(request), sessionIdIn(request), body.code)),
    })

    route('POST /account/two-factor/actions/begin-passkey', {
      operationId: 'beginPasskey',
      summary: 'Get the options with which a browser creates a passkey',
      body: PasswordConfirmation,
      response: PasskeyEnrolment,
      ...configOf('begin-passkey'),
      sites: 'closed',
      run: async ({ request }) => ({
        options: await enrolment.beginPasskey(await confirmedUser(request), originOf(request)),
      }),
    })

    route('POST /account/two-factor/actions/add-passkey', {
      operationId: 'addPasskey',
      summary: 'Add the passkey; a first factor ends all other sessions',
      body: PasskeyConfirmation,
      response: FactorAdded,
      ...configOf('add-passkey'),
      sites: 'closed',
      run: async ({ body, request, reply }) =>
        added(request, reply, await enrolment.confirmPasskey(userOf(request), body)),
    })

    route('POST /account/two-factor/actions/remove-factor', {
      operationId: 'removeSecondFactor',
      summary: 'Remove your authenticator app or a passkey',
      body: FactorRemoval,
      ...configOf('remove-factor'),
      sites: 'closed',
      run: async ({ body, request }) => await enrolment.remove(await confirmedUser(request), body.factor),
    })

    route('POST /account/two-factor/actions/replace-recovery-codes', {
      operationId: 'replaceRecoveryCodes',
      summary: 'Replace your recovery codes',
      body: PasswordConfirmation,
      response: RecoveryCodes,
      ...configOf('replace-recovery-codes'),
      sites: 'closed',
      run: async ({ request }) => ({
        recoveryCodes: await enrolment.replaceRecoveryCodes(await confirmedUser(request)),
      }),
    })

    settingsRoutes(api, {
      path: 'two-factor',
      operation: 'TwoFactorSettings',
      summaries: { get: 'Get who needs a second factor', put: 'Change who needs a second factor' },
      schemas: { settings: TwoFactorSettings, update: TwoFactorSettings },
      service: enrolment,
    })
  }

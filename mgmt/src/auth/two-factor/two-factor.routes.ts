import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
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

const tags = ['auth']

/** Requests and responses contain secrets, so they must not be stored for repeated requests. */
const configOf = (action: string) =>
  ({ permission: 'self', beforeEnrolment: true, audit: `account.${action}`, idempotent: false }) as const

export const twoFactorRoutes =
  (enrolment: EnrolmentService, auth: AuthService): Routes =>
  api => {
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

    api.get(
      '/account/two-factor',
      {
        config: { permission: 'self', beforeEnrolment: true },
        schema: {
          operationId: 'getTwoFactorStatus',
          summary: 'Get your second factors',
          tags,
          response: { 200: TwoFactorStatus },
        },
      },
      request => enrolment.status(userOf(request)),
    )

    api.post(
      '/account/two-factor/actions/begin-totp',
      {
        config: configOf('begin-totp'),
        schema: {
          operationId: 'beginTotp',
          summary: 'Get a new secret for an authenticator app',
          tags,
          body: PasswordConfirmation,
          response: { 200: TotpEnrolment },
        },
      },
      async request => enrolment.beginTotp(await confirmedUser(request), sessionIdIn(request)),
    )

    api.post(
      '/account/two-factor/actions/add-totp',
      {
        config: configOf('add-totp'),
        schema: {
          operationId: 'addTotp',
          summary: 'Add the authenticator app with its first code; a first factor ends all other sessions',
          tags,
          body: TotpConfirmation,
          response: { 200: FactorAdded },
        },
      },
      async (request, reply) =>
        added(request, reply, await enrolment.confirmTotp(userOf(request), sessionIdIn(request), request.body.code)),
    )

    api.post(
      '/account/two-factor/actions/begin-passkey',
      {
        config: configOf('begin-passkey'),
        schema: {
          operationId: 'beginPasskey',
          summary: 'Get the options with which a browser creates a passkey',
          tags,
          body: PasswordConfirmation,
          response: { 200: PasskeyEnrolment },
        },
      },
      async request => ({ options: await enrolment.beginPasskey(await confirmedUser(request), originOf(request)) }),
    )

    api.post(
      '/account/two-factor/actions/add-passkey',
      {
        config: configOf('add-passkey'),
        schema: {
          operationId: 'addPasskey',
          summary: 'Add the passkey; a first factor ends all other sessions',
          tags,
          body: PasskeyConfirmation,
          response: { 200: FactorAdded },
        },
      },
      async (request, reply) => added(request, reply, await enrolment.confirmPasskey(userOf(request), request.body)),
    )

    api.post(
      '/account/two-factor/actions/remove-factor',
      {
        config: configOf('remove-factor'),
        schema: {
          operationId: 'removeSecondFactor',
          summary: 'Remove your authenticator app or a passkey',
          tags,
          body: FactorRemoval,
          response: { 204: z.undefined() },
        },
      },
      async (request, reply) => {
        await enrolment.remove(await confirmedUser(request), request.body.factor)
        return reply.code(204).send()
      },
    )

    api.post(
      '/account/two-factor/actions/replace-recovery-codes',
      {
        config: configOf('replace-recovery-codes'),
        schema: {
          operationId: 'replaceRecoveryCodes',
          summary: 'Replace your recovery codes',
          tags,
          body: PasswordConfirmation,
          response: { 200: RecoveryCodes },
        },
      },
      async request => ({ recoveryCodes: await enrolment.replaceRecoveryCodes(await confirmedUser(request)) }),
    )

    settingsRoutes(api, {
      path: 'two-factor',
      operation: 'TwoFactorSettings',
      summaries: { get: 'Get who needs a second factor', put: 'Change who needs a second factor' },
      schemas: { settings: TwoFactorSettings, update: TwoFactorSettings },
      service: enrolment,
    })
  }

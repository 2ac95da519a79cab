import type { FastifyRequest } from 'fastify'
import { ApiError } from '../core/api/errors.ts'
import type { AccountsPort } from './accounts.port.ts'
import type { Session } from './auth.schema.ts'
import type { AuthService } from './auth.service.ts'
import { cookieOf } from './authenticate.ts'
import { type Client, SESSION_COOKIE, sessionIdOf } from './sessions.ts'

/** The address under which the browser knows this host. */
export const originOf = ({ host }: FastifyRequest): string => `https://${host}`

export const clientOf = (request: FastifyRequest): Client => ({
  address: request.clientAddress,
  userAgent: request.headers['user-agent'] ?? '',
  origin: originOf(request),
  sessionToken: tokenOf(request),
  admits: request.onlyFor?.includesUser,
})

export const tokenOf = (request: FastifyRequest) => cookieOf(request.headers.cookie, SESSION_COOKIE)
export const sessionIdIn = (request: FastifyRequest): string => sessionIdOf(tokenOf(request) ?? '')

/** The user of a session. API tokens have no account. */
export function userOf(request: FastifyRequest): string {
  if (request.principal?.via === 'session') return request.principal.name
  throw new ApiError('forbidden', 'This requires a user session; an API token cannot be used.')
}

export const confirmingCaller =
  (auth: AuthService): AccountsPort['confirm'] =>
  async (request, password, purpose) =>
    await auth.confirmIdentity(userOf(request), password, clientOf(request), purpose)

/** Names the user of a new session in the audit log. */
export function noteLogin(request: FastifyRequest, { username, role }: Session): void {
  request.principal = { id: username, name: username, role, via: 'session' }
}

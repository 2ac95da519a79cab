import type { FastifyRequest } from 'fastify'
import type { Principal } from '../core/api/http.ts'
import type { Identity } from '../core/http/authentication.ts'
import type { Directory } from './directory.port.ts'
import { SESSION_COOKIE, type SessionStore } from './sessions.ts'
import { hashOfToken, type TokenStore } from './tokens.ts'

/** Reads one cookie. No decoding, because our tokens need none. */
export function cookieOf(header: string | undefined, name: string): string | undefined {
  for (const part of header?.split(';') ?? []) {
    const [key, value] = part.trim().split('=', 2)
    if (key === name) return value
  }
  return undefined
}

/** What each connection sent last: clients repeat it, and hashing it takes longer than everything else here. */
const lastSent = new WeakMap<object, { authorization: string; hash: string }>()

function tokenHash(authorization: string, connection: object): string {
  const last = lastSent.get(connection)
  if (last?.authorization === authorization) return last.hash
  const hash = hashOfToken(/^Bearer ([\x21-\x7e]{1,256})$/i.exec(authorization)?.[1] ?? '')
  lastSent.set(connection, { authorization, hash })
  return hash
}

/**
 * Identifies the caller by bearer token or session cookie. An invalid token is not authenticated, even with a valid
 * cookie.
 */
export function authenticate(
  { headers, connection }: { headers: Pick<FastifyRequest['headers'], 'authorization' | 'cookie'>; connection: object },
  sessions: SessionStore,
  tokens: TokenStore,
  mustEnrol: (username: string) => boolean,
  { roleOfToken }: Pick<Directory, 'roleOfToken'>,
): Identity | undefined {
  if (headers.authorization !== undefined) {
    const hash = tokenHash(headers.authorization, connection)
    const token = tokens.find(hash)
    const role = token && roleOfToken(token.id)
    if (token === undefined || role === undefined) return undefined
    const principal: Principal = { id: token.id, name: `token:${token.name}`, role, via: 'token' }
    return { principal, alive: () => tokens.find(hash) !== undefined && roleOfToken(token.id) === role }
  }
  const cookie = cookieOf(headers.cookie, SESSION_COOKIE)
  const session = cookie === undefined ? undefined : sessions.find(cookie)
  if (cookie === undefined || session === undefined) return undefined
  return {
    principal: { id: session.username, name: session.username, role: session.role, via: 'session' },
    csrfToken: session.csrfToken,
    mustEnrol: mustEnrol(session.username),
    alive: () => sessions.find(cookie) !== undefined && !mustEnrol(session.username),
  }
}

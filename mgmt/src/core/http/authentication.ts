import type { FastifyInstance, FastifyRequest } from 'fastify'
import { ApiError } from '../api/errors.ts'
import type { Principal } from '../api/http.ts'
import { may, PERMISSIONS, type Permission } from '../api/permissions.ts'
import { sameText } from '../lib/secrets.ts'
import { connectionOf } from './connections.ts'
import { markAuthenticated } from './limits.ts'

/** The caller of a request and its credentials. */
export interface Identity {
  principal: Principal
  /** Expected value of `X-CSRF-Token`; only for sessions. */
  csrfToken?: string
  /** The user has yet to set up the second factor that is required. */
  mustEnrol?: boolean
  /** False once the session or token has expired or was revoked. */
  alive: () => boolean
}

export interface AuthenticationOptions {
  identify(request: FastifyRequest): Identity | undefined
  /** Whether the caller may use the route at all. By default the role decides. */
  admit?(request: FastifyRequest, principal: Principal, permission: Permission): boolean
  setupDone(): Promise<boolean>
  /** Additional origins that may use a session: the UI's development server. */
  allowedOrigins: readonly string[]
}

const SAFE_METHODS = new Set(['GET', 'HEAD', 'OPTIONS'])

/**
 * True when the request comes from a page of this service, from an allowed origin, or from no page at all. A plain HTTP
 * page of the same host does not count: an attacker on the network can serve one on port 80.
 */
function ownOrigin(request: FastifyRequest, allowed: readonly string[]): boolean {
  const { origin } = request.headers
  if (origin === undefined) return true
  if (allowed.includes(origin)) return true
  if (!URL.canParse(origin)) return false
  const { protocol, host } = new URL(origin)
  return protocol === 'https:' && host === request.host
}

/**
 * Denies by default: a route without `config.permission` prevents the service from starting, and no body is read before
 * the caller is authorised.
 */
export function authenticateRequests(
  app: FastifyInstance,
  { identify, admit, setupDone, allowedOrigins }: AuthenticationOptions,
): void {
  app.decorateRequest('principal', undefined)
  app.decorateRequest('stillAllowed', () => false)

  const authenticated = new WeakSet<object>()
  /** URLs of routes with a WebSocket. */
  const sockets = new Set<string>()
  app.addHook('onRoute', ({ method, url, config, websocket }) => {
    if (websocket) sockets.add(url)
    const permission = config?.permission
    if (permission === undefined || !PERMISSIONS.includes(permission)) {
      throw new Error(`route ${[method].flat().join(',')} ${url} declares no permission`)
    }
    const changes = [method].flat().some(one => !SAFE_METHODS.has(one))
    if (changes && config?.audit === undefined) throw new Error(`route ${method} ${url} declares no audit action`)
  })

  /** Throws when the request is not allowed; returns false when that depends on whether the host is set up. */
  const check = (request: FastifyRequest): boolean => {
    const { config } = request.routeOptions
    const { permission } = config
    // Only the 404 handler has no route and no permission.
    if (permission === undefined) return true
    // On other routes the plugin would open and close the connection, and log the whole URL.
    if (request.ws && !sockets.has(request.routeOptions.url ?? '')) {
      throw new ApiError('not_found', 'There is no WebSocket at this address.')
    }
    const isWebSocket = request.method === 'GET' && request.headers.upgrade !== undefined
    const isSafe = SAFE_METHODS.has(request.method) && !isWebSocket
    if (permission === 'public') {
      if (!isSafe && !config.crossSite && !ownOrigin(request, allowedOrigins)) throw crossSite(request)
      return true
    }

    const identity = identify(request)
    const { onlyFor } = request
    if (identity === undefined || onlyFor?.includes(identity.principal) === false) return false
    const { principal, csrfToken, alive } = identity
    request.principal = principal
    const connection = connectionOf(request.raw)
    if (!authenticated.has(connection)) {
      authenticated.add(connection)
      markAuthenticated(app.server, request.raw.socket)
    }
    request.stillAllowed = onlyFor === undefined ? alive : () => alive() && onlyFor.includes(principal)

    if (csrfToken !== undefined && !isSafe) {
      if (!ownOrigin(request, allowedOrigins)) throw crossSite(request)
      const sent = request.headers['x-csrf-token']
      // A WebSocket cannot send the CSRF header, but browsers always send its origin, which was checked above.
      const proven = isWebSocket
        ? request.headers.origin !== undefined
        : typeof sent === 'string' && sameText(sent, csrfToken)
      if (!proven) {
        throw new ApiError(
          'csrf_failed',
          'Send the csrfToken of your session as X-CSRF-Token. In the web UI, reload the page.',
        )
      }
    }
    if (identity.mustEnrol && !config.beforeEnrolment)
      throw new ApiError(
        'second_factor_required',
        'Two-factor authentication is required. Set it up in the web UI first.',
      )
    if (!(admit?.(request, principal, permission) ?? may(principal.role, permission))) {
      const who = principal.role === 'none' ? 'You lack' : `Your role (${principal.role}) lacks`
      throw new ApiError('forbidden', `${who} the required permission (${permission}).`, { details: { permission } })
    }
    return true
  }

  const refuse = async () => {
    if (!(await setupDone())) throw new ApiError('setup_required', 'Set up this host first.')
    throw new ApiError('unauthenticated', 'Log in, or send a valid API token.')
  }

  app.addHook('onRequest', (request, _reply, done) => {
    try {
      if (check(request)) done()
      else refuse().catch(done)
    } catch (error) {
      done(error instanceof Error ? error : new Error(String(error)))
    }
  })
}

/** Explains the likely cause: behind a proxy that changes `Host`, the service's own page appears to be another site. */
function crossSite({ host, headers: { origin = '' } }: FastifyRequest): ApiError {
  const page = URL.canParse(origin) ? new URL(origin) : undefined
  if (page === undefined) return new ApiError('csrf_failed', 'Cross-site requests are not allowed.')
  const text =
    page.host === host
      ? `This page was opened without TLS. Open https://${host} instead.`
      : `This request comes from a page of ${page.origin}, but was sent to ${host}. If there is a reverse proxy in between, configure it to forward the Host header (nginx: proxy_set_header Host $http_host).`
  return new ApiError('csrf_failed', text)
}

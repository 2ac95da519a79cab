import type { FastifyInstance, FastifyRequest, onSendHookHandler, preHandlerHookHandler } from 'fastify'
import { isDryRun } from './dry-run.ts'
import { forwardedBy } from './forwarded.ts'

export interface AuditEntry {
  /** Empty for a caller that is not authenticated. */
  who: string
  from: string
  action: string
  target: string
  outcome: 'ok' | 'refused' | 'failed'
  status: number
  requestId: string
}

export interface AuditLog<Details = never> {
  /** Returns false when the entry was dropped because there were too many unauthenticated requests. */
  record(entry: AuditEntry, details?: Details): boolean
}

/** Finds out what a request acts on, and what it changes. */
export interface RequestObserver<Details> {
  /** Before the handler runs, or when the request is refused earlier. It never rejects. */
  before(request: FastifyRequest, target: string, isValid: boolean): Promise<void>
  after(request: FastifyRequest, target: string, status: number, payload: unknown): Details
}

const MAX_TARGET = 200
/** Recorded only when a user's request fails: the chunks of an upload, and the copies of records, which would never end. */
const PIECES = new Set(['upload.append', 'timeline.copy'])
const SWITCHING_PROTOCOLS = 101
/** Log at most one line in this time, so that a flood does not displace other entries. */
const WARN_EVERY_MS = 60_000

/** The resource in the request's URL, or the URL itself. */
function targetOf(request: FastifyRequest): string {
  const path = (request.url.split('?', 1)[0] ?? '').replace(/^\/api\/v1\//, '').replace(/\/actions\/[^/]*$/, '')
  return path.slice(0, MAX_TARGET)
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Address of the caller, read early: an HTTP/2 stream loses its socket when the response is sent. */
    callerAddress: string
  }
}

/**
 * Records every requested change and console session with its outcome when the response is sent, because the client may
 * disconnect earlier while the change still takes place.
 */
export function auditRequests<Details>(
  app: FastifyInstance,
  audit: AuditLog<Details>,
  observer?: RequestObserver<Details>,
): void {
  let omitted = 0
  const leaveOut = (first: object) => {
    omitted += 1
    if (omitted > 1) return
    setTimeout(() => {
      app.log.warn({ leftOut: omitted, first }, 'audit records of unauthenticated callers were dropped')
      omitted = 0
    }, WARN_EVERY_MS).unref()
  }
  const record = (request: FastifyRequest, action: string, status: number, payload: unknown) => {
    const outcome = status < 400 ? 'ok' : status < 500 ? 'refused' : 'failed'
    if (PIECES.has(action) && (outcome === 'ok' || request.principal?.name === 'system')) return
    const who = request.principal?.name ?? ''
    const target = targetOf(request)
    const entry = { who, from: request.callerAddress, action, target, outcome, status, requestId: request.id } as const
    if (!audit.record(entry, observer?.after(request, target, status, payload))) leaveOut(entry)
  }

  app.decorateRequest('callerAddress', '')
  // Before the guard, because refused requests are recorded too.
  app.addHook('onRequest', (request, _reply, done) => {
    if (request.method !== 'GET' || request.headers.upgrade !== undefined || request.routeOptions.config.audit) {
      // Dual-stack sockets show IPv4 addresses as IPv4-mapped IPv6 addresses.
      request.callerAddress = String(forwardedBy(request.raw)?.address ?? request.ip ?? '').replace(/^::ffff:/, '')
    }
    done()
  })
  app.addHook('onRoute', route => {
    const action = route.config?.audit
    if (action === undefined) return
    const note = (request: FastifyRequest, status: number, payload?: unknown) => {
      try {
        record(request, route.config?.dryRun && isDryRun(request) ? `${action}.dry-run` : action, status, payload)
      } catch (error) {
        // The change cannot be undone, so the missing record is at least logged.
        request.log.error({ err: error, action, requestId: request.id }, 'audit record was not written')
      }
    }
    const onResponse: onSendHookHandler = (request, reply, payload, done) => {
      note(request, reply.statusCode, payload)
      done()
    }
    route.onSend = [route.onSend ?? [], onResponse].flat()
    // A WebSocket has no response: it is recorded when it is opened.
    const before: preHandlerHookHandler = (request, _reply, done) => {
      if (request.ws) note(request, SWITCHING_PROTOCOLS)
      done()
    }
    if (route.websocket) route.preHandler = [before, route.preHandler ?? []].flat()
    if (observer === undefined || PIECES.has(action)) return
    const observe = (isValid: boolean) => async (request: FastifyRequest) =>
      await observer.before(request, targetOf(request), isValid)
    route.preHandler = [observe(true), route.preHandler ?? []].flat()
    route.onError = [observe(false), route.onError ?? []].flat()
  })
}

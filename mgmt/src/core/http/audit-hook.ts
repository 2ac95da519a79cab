import type { FastifyInstance, FastifyRequest, onSendHookHandler, preHandlerHookHandler } from 'fastify'
import { ApiError } from '../api/errors.ts'
import { REFUSED_READ } from '../api/refused-read.ts'
import { isDryRun } from './dry-run.ts'

export interface AuditEntry {
  /** Empty for a caller that is not authenticated. */
  who: string
  from: string
  action: string
  target: string
  outcome: 'ok' | 'refused' | 'failed'
  status: number
  requestId: string
  /** Whose refusals this counts among, if not those of `who`. */
  group?: string
}

export interface AuditLog<Details = never> {
  /** Returns false when the entry was dropped because its caller has had too many refusals. */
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

export const outcomeOf = (status: number): AuditEntry['outcome'] =>
  status < 400 ? 'ok' : status < 500 ? 'refused' : 'failed'

const failedTests = new WeakSet<FastifyRequest>()
/** For a test whose response reports its failure with the status 200. */
export const auditAsFailed = (request: FastifyRequest): void => void failedTests.add(request)

/** The resource in the request's URL, or the URL itself. */
function targetOf(request: FastifyRequest): string {
  const path = (request.url.split('?', 1)[0] ?? '').replace(/^\/api\/v1\//, '').replace(/\/actions\/[^/]*$/, '')
  return path.slice(0, MAX_TARGET)
}

/** To a caller who has only grants, what belongs to others is `not_found`. */
const isRefusedRead = ({ principal, routeOptions }: FastifyRequest, { code }: ApiError): boolean =>
  principal !== undefined &&
  routeOptions.config.audit === undefined &&
  (code === 'forbidden' || (code === 'not_found' && principal.role === 'none'))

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
  const omitted = new Map<string, number>()
  const leaveOut = (first: AuditEntry) => {
    const isFirst = omitted.size === 0
    const who = first.group ?? (first.who || 'anonymous')
    omitted.set(who, (omitted.get(who) ?? 0) + 1)
    if (!isFirst) return
    setTimeout(() => {
      const leftOut = omitted.values().reduce((sum, count) => sum + count)
      app.log.warn(
        { leftOut, by: Object.fromEntries(omitted), first },
        'audit records of refused requests were dropped',
      )
      omitted.clear()
    }, WARN_EVERY_MS).unref()
  }
  const record = (request: FastifyRequest, action: string, status: number, payload: unknown) => {
    const outcome = failedTests.has(request) ? 'failed' : outcomeOf(status)
    if (PIECES.has(action) && (outcome === 'ok' || request.principal?.name === 'system')) return
    const who = request.principal?.name ?? ''
    const target = targetOf(request)
    const group = request.principal?.group
    const entry = {
      ...(group && { group }),
      who,
      from: request.callerAddress,
      action,
      target,
      outcome,
      status,
      requestId: request.id,
    } as const
    if (!audit.record(entry, observer?.after(request, target, status, payload))) leaveOut(entry)
  }
  const tryRecord = (request: FastifyRequest, action: string, status: number, payload?: unknown) => {
    try {
      record(request, action, status, payload)
    } catch (error) {
      // The change cannot be undone, so the missing record is at least logged.
      request.log.error({ err: error, action, requestId: request.id }, 'audit record was not written')
    }
  }

  app.decorateRequest('callerAddress', '')
  // Before authentication, because refused requests are recorded too.
  app.addHook('onRequest', (request, _reply, done) => {
    if (request.method !== 'GET' || request.headers.upgrade !== undefined || request.routeOptions.config.audit) {
      request.callerAddress = request.clientAddress
    }
    done()
  })
  // An error hook costs nothing for the reads that succeed.
  app.addHook('onError', (request, _reply, error, done) => {
    if (error instanceof ApiError && isRefusedRead(request, error)) {
      request.callerAddress ||= request.clientAddress
      tryRecord(request, REFUSED_READ, error.status)
    }
    done()
  })
  app.addHook('onRoute', route => {
    const action = route.config?.audit
    if (action === undefined) return
    const note = (request: FastifyRequest, status: number, payload?: unknown) =>
      tryRecord(request, route.config?.dryRun && isDryRun(request) ? `${action}.dry-run` : action, status, payload)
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

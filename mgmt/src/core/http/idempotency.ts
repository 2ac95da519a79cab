import { createHash } from 'node:crypto'
import type {
  FastifyInstance,
  FastifyRequest,
  onSendAsyncHookHandler,
  preHandlerAsyncHookHandler,
  RouteOptions,
} from 'fastify'
import { consumerOf } from '../api/access.ts'
import { ApiError } from '../api/errors.ts'
import { createShares, type Release } from '../shares/shares.ts'
import type { SqlDatabase } from '../store/database.ts'
import { isDryRun } from './dry-run.ts'

const KEEP_MS = 24 * 3_600_000
const MAX_BODY = 256 * 1024
/** A stored response counts once for each of these. */
const UNIT_BYTES = 4_096
/** Beyond these, the oldest responses of whoever has most are forgotten early. */
export const STORED_RESPONSES = { total: 50_000, reserve: 20_000, perProject: 5_000, perUser: 2_500 }
const KEY = /^[\x21-\x7e]{1,128}$/

interface Row {
  fingerprint: string
  status: number | null
  location: string | null
  body: string | null
}

/** Passwords are left out: they could be recovered from a fast hash of an otherwise known text. */
const withoutSecrets = (key: string, value: unknown): unknown =>
  /(password|passphrase|secret)$/i.test(key) ? undefined : value

declare module 'fastify' {
  interface FastifyRequest {
    /** Row for this response, when the request came with a new `Idempotency-Key`. */
    idempotencyKey: string | undefined
  }
}

export const acceptsIdempotencyKey = ({ method, config }: Pick<RouteOptions, 'method' | 'config'>): boolean =>
  [method].flat().includes('POST') && config?.idempotent !== false

function keyOf(request: FastifyRequest): string | undefined {
  const header = request.headers['idempotency-key']
  if (header === undefined) return
  if (typeof header !== 'string' || !KEY.test(header)) {
    throw new ApiError('invalid_request', 'Idempotency-Key must be 1 to 128 printable characters.')
  }
  return `${request.principal?.id ?? ''} ${header}`
}

/**
 * A POST that is repeated with the same `Idempotency-Key` within 24 hours gets the first response and has no further
 * effect, per caller. Only successes are stored: failed requests may be retried.
 */
export function registerIdempotency(
  app: FastifyInstance,
  db: SqlDatabase,
  now: () => number = Date.now,
  limits = STORED_RESPONSES,
): void {
  const find = db.prepare<[string], Row>('SELECT fingerprint, status, location, body FROM idempotency WHERE key = ?')
  const claim = db.prepare<[string, string, number]>(
    'INSERT OR IGNORE INTO idempotency (key, fingerprint, created_at) VALUES (?, ?, ?)',
  )
  const keep = db.prepare<[number, string | null, string, string]>(
    'UPDATE idempotency SET status = ?, location = ?, body = ? WHERE key = ?',
  )
  const release = db.prepare<[string]>('DELETE FROM idempotency WHERE key = ? AND status IS NULL')
  const expire = db.prepare<[number], string>('DELETE FROM idempotency WHERE created_at < ? RETURNING key').pluck()
  const remove = db.prepare<[string]>('DELETE FROM idempotency WHERE key = ?')
  const shares = createShares(limits)
  /** Responses from before the start of the service are not counted, and only expire. */
  const slots = new Map<string, Release>()
  const forget = (key: string) => {
    slots.get(key)?.()
    slots.delete(key)
  }
  // Requests that were interrupted by a crash may be retried.
  db.exec('DELETE FROM idempotency WHERE status IS NULL')

  app.decorateRequest('idempotencyKey', undefined)

  const before: preHandlerAsyncHookHandler = async (request, reply) => {
    const key = keyOf(request)
    // A dry run must not use up the key of the real request.
    if (key === undefined || isDryRun(request)) return
    const text = `${request.method} ${request.url}\n${JSON.stringify(request.body, withoutSecrets)}`
    const fingerprint = createHash('sha256').update(text).digest('base64')
    for (const expired of expire.all(now() - KEEP_MS)) forget(expired)
    if (claim.run(key, fingerprint, now()).changes > 0) {
      request.idempotencyKey = key
      return
    }
    const row = find.get(key)
    if (row?.fingerprint !== fingerprint) {
      throw new ApiError('invalid_request', 'This Idempotency-Key was used for another request. Use a new one.')
    }
    if (row.status === null) {
      throw new ApiError('illegal_state', 'The first request with this Idempotency-Key is still in progress.')
    }
    if (row.location !== null) reply.header('location', row.location)
    return reply
      .code(row.status)
      .header('idempotency-replayed', 'true')
      .header('content-type', 'application/json; charset=utf-8')
      .serializer(String)
      .send(row.body ?? '')
  }

  // Before the response is sent: when the connection breaks, the later hook runs too early or never.
  const send: onSendAsyncHookHandler = async (request, reply, payload) => {
    const key = request.idempotencyKey
    if (key === undefined) return
    // Long responses are buffers.
    const body = typeof payload === 'string' ? payload : Buffer.isBuffer(payload) ? payload.toString('utf8') : ''
    const isSuccess = reply.statusCode >= 200 && reply.statusCode <= 299
    if (!isSuccess || body.length > MAX_BODY) return void release.run(key)
    const location = reply.getHeader('location')
    keep.run(reply.statusCode, typeof location === 'string' ? location : null, body, key)
    const evict = () => {
      remove.run(key)
      forget(key)
    }
    forget(key)
    slots.set(key, shares.add(consumerOf(request), { evict, weight: Math.ceil((body.length + 1) / UNIT_BYTES) }))
  }

  app.addHook('onRoute', route => {
    if (!acceptsIdempotencyKey(route)) return
    route.preHandler = [before, route.preHandler ?? []].flat()
    route.onSend = [send, route.onSend ?? []].flat()
  })
}

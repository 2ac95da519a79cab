import type { FastifyInstance, FastifyRequest, preHandlerAsyncHookHandler } from 'fastify'
import { consumerOf } from '../api/access.ts'
import { currentScope } from '../loss/check-loss.ts'
import type { Refusals } from '../shares/refusals.ts'
import { type Consumer, ShareError } from '../shares/share.rules.ts'
import { createShares, type Release } from '../shares/shares.ts'
import { LARGE_CHANGES, type Writer } from '../shares/writes.rules.ts'
import { connectionOf } from './connections.ts'
import { forwardedBy } from './forwarded.ts'

/**
 * Administrators are not counted here. Their reserve is what these leave of the limits for all connections and for each
 * address, so a project stays below those for one address.
 */
export const CONNECTIONS = { total: 704, reserve: 0, perProject: 208, perUser: 144 }
export const REQUESTS = { total: 704, reserve: 0, perProject: 192, perUser: 128 }

declare module 'fastify' {
  interface FastifyRequest {
    /** For an error that is not sent as a response, such as that of a WebSocket. */
    noteRefusal?(error: unknown): void
  }
}

/** Counts the requests that are refused at a shared limit, for the alert. */
export function noteRefusals(app: FastifyInstance, refusals: Refusals): void {
  app.decorateRequest('noteRefusal', function (this: FastifyRequest, error: unknown) {
    refusals.note(error, this.principal?.name ?? '')
  })
  app.addHook('onError', (request, _reply, error, done) => {
    request.noteRefusal?.(error)
    done()
  })
}

/**
 * A change is only known to be large once it has been validated and prepared, which takes a noticeable time. So the same
 * operation of that caller is refused at once until its `Retry-After` has passed.
 */
export function enforceRetryAfter(app: FastifyInstance): void {
  const refused = new Map<string, ShareError>()
  const keyOf = ({ principal, method, routeOptions }: FastifyRequest) =>
    `${principal?.id} ${method} ${routeOptions.url}`
  app.addHook('onRequest', (request, _reply, done) => done(refused.size > 0 ? refused.get(keyOf(request)) : undefined))
  app.addHook('onError', (request, _reply, error: unknown, done) => {
    if (!(error instanceof ShareError) || error.limit !== LARGE_CHANGES.limit || refused.has(keyOf(request)))
      return done()
    const key = keyOf(request)
    refused.set(key, error)
    setTimeout(() => refused.delete(key), LARGE_CHANGES.retryAfterSeconds * 1000).unref()
    done()
  })
}

const tooMany = (limit: string, message: string) =>
  new ShareError(limit, 'rate_limited', message, { details: { retryAfterSeconds: 1 } })

/** Limits the connections and the requests in progress of each user and project. It follows authentication. */
export function limitCallers(app: FastifyInstance): void {
  const connections = createShares(CONNECTIONS)
  const requests = createShares(REQUESTS)
  const charged = new WeakMap<object, { user: string; release: Release }>()

  /** A proxy uses one connection for several users, so it counts for the last one. */
  const chargeConnection = ({ raw }: FastifyRequest, consumer: Consumer) => {
    const connection = connectionOf(raw) as FastifyRequest['raw']['socket']
    const before = charged.get(connection)
    if (before?.user === consumer.user || connection.destroyed) return
    if (before === undefined) connection.once('close', () => charged.get(connection)?.release())
    before?.release()
    const release = consumer.isAdministrator
      ? () => {}
      : connections.add(consumer, { evict: () => connection.destroy() })
    charged.set(connection, { user: consumer.user, release })
  }

  /** The host that a forwarded request was sent to has counted it. */
  const isCounted = ({ principal, raw }: FastifyRequest) => principal !== undefined && forwardedBy(raw) === undefined

  app.addHook('onRequest', (request, reply, done) => {
    if (!isCounted(request)) return done()
    const consumer = consumerOf(request)
    if (!consumer.isAdministrator) {
      const release = requests.take(consumer)
      if (release === undefined)
        return done(tooMany('requests in progress', 'Too many of your requests are in progress. Send fewer at a time.'))
      const exchange = request.headers.upgrade === undefined ? reply.raw : request.raw.socket
      exchange.once('close', release)
    }
    chargeConnection(request, consumer)
    done()
  })
  // A refused request skips the hook above, but its connection counts as authenticated too.
  app.addHook('onError', (request, reply, error, done) => {
    if (!isCounted(request) || charged.has(connectionOf(request.raw))) return done()
    // A connection for which there is no request left must not evict one that is in use.
    if (error.code === 'rate_limited') request.endConnection(reply)
    else chargeConnection(request, consumerOf(request))
    done()
  })
}

/**
 * Refuses a request for a task while too many tasks of its caller run, or `admit` throws. Tasks that other tasks start are
 * never refused.
 */
export function limitTasks(
  app: FastifyInstance,
  mayStart: (consumer: Consumer) => boolean,
  admit: (writer: Writer) => Promise<void>,
): void {
  const check: preHandlerAsyncHookHandler = async request => {
    const { writer } = currentScope() ?? {}
    if (writer !== undefined) await admit(writer)
    const consumer = consumerOf(request)
    if (consumer.isAdministrator || mayStart(consumer)) return
    throw tooMany('running tasks', 'Too many of your tasks are running. Wait for some to finish, or cancel them.')
  }
  app.addHook('onRoute', route => {
    const startsTask = Object.hasOwn(route.schema?.response ?? {}, 202) && route.schema?.operationId !== 'cancelTask'
    if (startsTask) route.preHandler = [route.preHandler ?? [], check].flat()
  })
}

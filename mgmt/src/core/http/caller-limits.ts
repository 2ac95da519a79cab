import type { FastifyInstance, FastifyRequest, preHandlerHookHandler } from 'fastify'
import { consumerOf } from '../api/access.ts'
import { ApiError } from '../api/errors.ts'
import type { Consumer } from '../shares/share.rules.ts'
import { createShares, type Release } from '../shares/shares.ts'
import { connectionOf } from './connections.ts'
import { forwardedBy } from './forwarded.ts'

/**
 * Administrators are not counted here. Their reserve is what these leave of the limits for all connections and for each
 * address, so a project stays below those for one address.
 */
export const CONNECTIONS = { total: 704, reserve: 0, perProject: 208, perUser: 144 }
export const REQUESTS = { total: 704, reserve: 0, perProject: 192, perUser: 128 }

const tooMany = (message: string) => new ApiError('rate_limited', message, { details: { retryAfterSeconds: 1 } })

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
        return done(tooMany('Too many of your requests are in progress. Send fewer at a time.'))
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

/** Refuses a request for a task while too many tasks of its caller run. Tasks that other tasks start are never refused. */
export function limitTasks(app: FastifyInstance, mayStart: (consumer: Consumer) => boolean): void {
  const check: preHandlerHookHandler = (request, _reply, done) => {
    const consumer = consumerOf(request)
    const isAllowed = consumer.isAdministrator || mayStart(consumer)
    done(
      isAllowed ? undefined : tooMany('Too many of your tasks are running. Wait for some to finish, or cancel them.'),
    )
  }
  app.addHook('onRoute', route => {
    const startsTask = Object.hasOwn(route.schema?.response ?? {}, 202) && route.schema?.operationId !== 'cancelTask'
    if (startsTask) route.preHandler = [route.preHandler ?? [], check].flat()
  })
}

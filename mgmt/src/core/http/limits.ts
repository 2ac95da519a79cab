import type { Server, Socket } from 'node:net'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { subnetOf } from '../lib/ip.ts'
import { clientBehind, NO_PROXIES } from './client-address.ts'

export const BODY_LIMIT = 1024 * 1024
/** Maximum size of the header of one request. */
export const MAX_HEADER_SIZE = 16 * 1024
const MAX_CONNECTIONS = 1_024
const MAX_CONNECTIONS_PER_ADDRESS = 256
/** Requests of one address that are in progress or whose responses it does not read. */
const MAX_REQUESTS_PER_ADDRESS = 512

/** Counts per address: returns a function that releases the slot, or undefined when there are too many. */
function counter(max: number) {
  const counts = new Map<string, number>()
  return (key: string): (() => void) | undefined => {
    const count = (counts.get(key) ?? 0) + 1
    if (count > max) return undefined
    counts.set(key, count)
    return () => {
      const left = (counts.get(key) ?? 1) - 1
      if (left <= 0) counts.delete(key)
      else counts.set(key, left)
    }
  }
}

/** Unauthenticated connections of a server, oldest first. */
const unauthenticated = new WeakMap<object, Map<string, Socket>>()
const endOf = ({ remoteAddress, remotePort }: Pick<Socket, 'remoteAddress' | 'remotePort'>): string =>
  `${remoteAddress} ${remotePort}`

/** Marks the connection as authenticated, so that a flood of other connections does not close it. */
export function markAuthenticated(server: object, socket: Pick<Socket, 'remoteAddress' | 'remotePort'>): void {
  const unknown = unauthenticated.get(server)
  if (unknown !== undefined && unknown.size > 0) unknown.delete(endOf(socket))
}

/**
 * Limits what one client can hold: slow headers time out, and connections are counted per address. A request may take
 * an hour, because chunks of uploads can arrive slowly. When all slots are taken, the oldest unauthenticated connection
 * is closed, so that idle connections from many addresses cannot block the service.
 */
export function limitConnections(
  server: Server,
  { max = MAX_CONNECTIONS, perAddress = MAX_CONNECTIONS_PER_ADDRESS, isProxy = NO_PROXIES } = {},
): void {
  // These only affect an HTTP server.
  Object.assign(server, { headersTimeout: 15_000, requestTimeout: 3_600_000, keepAliveTimeout: 75_000 })

  const unknown = new Map<string, Socket>()
  unauthenticated.set(server, unknown)
  const acquire = counter(perAddress)
  // Proxies carry the connections of many clients, and together they leave one share for direct ones.
  const acquireForProxy = counter(max - perAddress)
  let open = 0
  server.on('connection', (socket: Socket) => {
    const address = socket.remoteAddress ?? ''
    const release = isProxy(address) ? acquireForProxy('') : acquire(subnetOf(address))
    const oldest = open < max ? undefined : unknown.entries().next().value
    if (release === undefined || (open >= max && oldest === undefined)) {
      release?.()
      socket.destroy()
      return
    }
    if (oldest !== undefined) {
      unknown.delete(oldest[0])
      oldest[1].destroy()
    }
    const end = endOf(socket)
    unknown.set(end, socket)
    open += 1
    socket.once('close', () => {
      open -= 1
      release()
      if (unknown.get(end) === socket) unknown.delete(end)
    })
  })
}

/**
 * Limits the concurrent requests of one address: each takes memory until its response is read, and one HTTP/2
 * connection can start many. Requests above the limit are cut off without a response.
 */
export function limitRequests(
  app: FastifyInstance,
  { max = MAX_REQUESTS_PER_ADDRESS, isProxy = NO_PROXIES } = {},
): void {
  const acquire = counter(max)
  // A proxy opens a connection for each request.
  const acquireBehindProxy = counter(Math.min(max, MAX_CONNECTIONS_PER_ADDRESS))
  app.addHook('onRequest', (request: FastifyRequest, reply, done) => {
    const peer = request.raw.socket.remoteAddress ?? ''
    const release = isProxy(peer)
      ? acquireBehindProxy(subnetOf(clientBehind(peer, request.headers['x-forwarded-for'], isProxy)))
      : acquire(subnetOf(peer))
    if (release === undefined) {
      reply.hijack()
      reply.raw.destroy()
      return
    }
    const isUpgrade = request.headers.upgrade !== undefined
    ;(isUpgrade ? request.raw.socket : reply.raw).once('close', release)
    done()
  })
}

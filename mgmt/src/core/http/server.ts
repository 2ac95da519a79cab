import { randomUUID } from 'node:crypto'
import type { Http2Session, SecureServerOptions } from 'node:http2'
import type { Socket } from 'node:net'
import Fastify, { type FastifyInstance, type FastifyServerOptions, LogController } from 'fastify'
import type { Logger } from 'pino'
import { ApiError } from '../api/errors.ts'
import { findClientAddresses, NO_PROXIES } from './client-address.ts'
import { endConnectionsOnClose } from './connections.ts'
import { errorBody, sendError } from './errors.ts'
import { forwardedBy } from './forwarded.ts'
import { BODY_LIMIT, limitConnections, limitRequests, MAX_HEADER_SIZE } from './limits.ts'
import { withoutTrailingSlash } from './trailing-slash.ts'

/** A private key and its certificate chain, in PEM. */
export interface TlsKeyPair {
  key: string
  cert: string
}

/** Timeout of a TLS handshake, in milliseconds. */
const HANDSHAKE_TIMEOUT_MS = 10_000

/** What a client may send ahead, on a whole connection. The default of 64 KiB limits uploads to 1.3 MB/s at 50 ms. */
const WINDOW_BYTES = 1024 ** 2

/** Response to a client that does not speak HTTP. */
const NOT_HTTP = (() => {
  const body = JSON.stringify(errorBody(new ApiError('invalid_request', 'This is not a valid HTTP request.'), ''))
  const head = [
    'HTTP/1.1 400 Bad Request',
    'Content-Type: application/json',
    `Content-Length: ${Buffer.byteLength(body)}`,
  ]
  return `${[...head, 'Connection: close'].join('\r\n')}\r\n\r\n${body}`
})()

/** A logger that is its own child: fastify makes one for each request, which would take 5 % of a short one. */
const childless = (log: Logger): Logger => {
  const same = log.child({})
  return Object.assign(same, { child: () => same })
}

/** Without these, fastify loads compilers for JSON Schema, though `useSchemas` sets those for zod. */
const notSet = (): never => {
  throw new Error('a route has a schema, and useSchemas was not called')
}

const options = (log: Logger): FastifyServerOptions => ({
  // The few lines about requests that are written include the request id.
  loggerInstance: childless(log),
  // A line per request would be most of the log; errors and changes are recorded elsewhere.
  logController: new LogController({ disableRequestLogging: true }),
  genReqId: raw => forwardedBy(raw)?.requestId ?? randomUUID(),
  requestIdHeader: false,
  bodyLimit: BODY_LIMIT,
  rewriteUrl: ({ url = '/' }) => withoutTrailingSlash(url),
  routerOptions: { maxParamLength: 200, ignoreTrailingSlash: false },
  forceCloseConnections: true,
  return503OnClosing: true,
  schemaController: { compilersFactory: { buildValidator: notSet, buildSerializer: notSet } },
  frameworkErrors: (error, request, reply) => void sendError(error, request, reply),
  clientErrorHandler: (error, socket) => {
    if (error.code !== 'ECONNRESET' && socket.writable) socket.end(NOT_HTTP)
    else socket.destroy()
  },
})

/**
 * The fastify instance. With a key pair: HTTPS with HTTP/2, and HTTP/1.1 for WebSockets and old clients on the same
 * port. Without one: plain HTTP/1.1, for tests and for development behind a proxy.
 */
export function createServer(log: Logger, tls: TlsKeyPair | undefined, isProxy = NO_PROXIES): FastifyInstance {
  if (tls === undefined) {
    const plain = Fastify({ ...options(log), http: { maxHeaderSize: MAX_HEADER_SIZE } })
    findClientAddresses(plain, isProxy)
    return plain
  }
  const secure = {
    ...options(log),
    http2: true,
    http2SessionTimeout: 120_000,
    https: {
      ...tls,
      allowHTTP1: true,
      minVersion: 'TLSv1.2',
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      maxHeaderListPairs: 100,
      settings: { maxConcurrentStreams: 100, maxHeaderListSize: MAX_HEADER_SIZE, initialWindowSize: WINDOW_BYTES },
    } satisfies SecureServerOptions,
  }
  // Routes use fastify's default types: requests of both protocols behave the same.
  const app = Fastify(secure as FastifyServerOptions)
  findClientAddresses(app, isProxy)
  limitConnections(app.server, { isProxy })
  // Node reports a failed or timed-out handshake but keeps the connection open.
  app.server.on('tlsClientError', (_error: Error, socket: Socket) => socket.destroy())
  app.server.on('session', (session: Http2Session) => session.setLocalWindowSize(WINDOW_BYTES))
  limitRequests(app, { isProxy })
  endConnectionsOnClose(app)
  return app
}

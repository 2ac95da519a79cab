import type { Server } from 'node:http'
import type { Http2ServerRequest } from 'node:http2'
import type { Socket } from 'node:net'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { forwardedBy } from './forwarded.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /** When the connection of this request was accepted, by `performance.now()`; undefined when that is not known. */
    connectedAtMs(): number | undefined
    /** Closes this connection after the response; requests in progress are completed. */
    endConnection(reply: FastifyReply): void
  }
}

const endOf = ({ remoteAddress, remotePort }: Pick<Socket, 'remoteAddress' | 'remotePort'>): string =>
  `${remoteAddress} ${remotePort}`

function isHttp2(raw: unknown): raw is Http2ServerRequest {
  return typeof raw === 'object' && raw !== null && 'stream' in raw
}

/** The same object for all requests of a connection. With HTTP/2, each has a socket object of its own. */
export const connectionOf = (raw: FastifyRequest['raw']): object =>
  (isHttp2(raw) ? raw.stream.session : undefined) ?? raw.socket

/**
 * Records when each connection was accepted. They are identified by their remote address and port, because HTTP/2 and
 * TLS expose other socket objects than the accepted one.
 */
export function recordConnectionTimes(app: FastifyInstance): void {
  const opened = new Map<string, number>()
  const server: Server = app.server
  server.on('connection', (socket: Socket) => {
    const [end, now] = [endOf(socket), performance.now()]
    opened.set(end, now)
    socket.once('close', () => {
      if (opened.get(end) === now) opened.delete(end)
    })
  })

  app.decorateRequest('connectedAtMs', function (this: FastifyRequest) {
    return forwardedBy(this.raw)?.connectedAtMs ?? opened.get(endOf(this.raw.socket))
  })
  app.decorateRequest('endConnection', function (this: FastifyRequest, reply: FastifyReply) {
    const raw: unknown = this.raw
    if (!isHttp2(raw)) return void reply.header('connection', 'close')
    // Ahead of the response: Chromium fails a request that it has assigned to a connection when that goes away.
    raw.stream.session?.close()
  })
}

/** For requests that are in progress when the server closes. */
const DRAIN_MS = 3_000

/** An HTTP/2 server ignores `forceCloseConnections`, and would wait for every stalled request and unreachable client. */
export function endConnectionsOnClose(app: FastifyInstance): void {
  const sockets = new Set<Socket>()
  app.server.on('connection', (socket: Socket) => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
  })
  app.addHook('preClose', async () => {
    setTimeout(() => {
      for (const socket of sockets) socket.destroy()
    }, DRAIN_MS).unref()
  })
}

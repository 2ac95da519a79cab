import { X509Certificate } from 'node:crypto'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { Duplex } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { CALLER_HEADER, type ForwardedBy, markForwarded } from '../../core/http/forwarded.ts'
import { limitConnections, markAuthenticated } from '../../core/http/limits.ts'
import { passUpgrade } from '../../core/http/upgrades.ts'
import { pemBlocks } from '../../core/lib/pem.parse.ts'
import type { PeerStream } from '../cluster.port.ts'
import type { Members } from '../membership/members.ts'
import { decodeCaller } from './caller.ts'
import { acceptStream, STREAM } from './streams.ts'

const PROTOCOLS = ['websocket', STREAM]

/** The application that serves the requests, which is the same as for users. */
export interface Application {
  /** Resolves when its routes are complete, because members may send requests before. */
  ready(): PromiseLike<unknown>
  routing(request: IncomingMessage, response: ServerResponse): void
  /** Serves WebSockets. */
  upgrades: Server
  /** Serves other protocols. */
  streams(stream: Duplex, from: PeerStream): void
}

/** PEM texts. */
export interface MemberKeys {
  ca: Buffer
  cert: Buffer
  key: Buffer
}

export interface MemberListener {
  /** Closes the connections whose certificates are no longer trusted, and keeps the others. */
  setKeys(keys: MemberKeys): void
  close(): Promise<void>
}

/**
 * The API for other members. TLS accepts certificates of the cluster's CA; at every request, the certificate has to
 * name a host that is currently a member.
 */
export async function listenForMembers(
  { ready, routing, upgrades, streams }: Application,
  keys: MemberKeys,
  members: Members,
  { address, port }: { address: string; port: number },
): Promise<MemberListener> {
  /** Set when the CAs have changed, so that a handshake may have used earlier ones. */
  let authorities: X509Certificate[] | undefined
  const isRevoked = (socket: TLSSocket) => {
    if (authorities === undefined) return false
    const certificate = socket.getPeerX509Certificate()
    return !authorities.some(({ publicKey }) => certificate?.verify(publicKey))
  }
  /** The host in the certificate, and when it connected, by `performance.now()`. */
  const connections = new Map<TLSSocket, { hostId: string; connectedAtMs: number }>()

  /** The user of a request; undefined when it is not from a member. */
  const callerOn = (socket: TLSSocket, header: unknown): ForwardedBy | undefined => {
    const caller = decodeCaller(header)
    const connection = connections.get(socket)
    if (caller === undefined || connection === undefined || members.get(connection.hostId) === undefined)
      return undefined
    const { id, name, role, via, address, because } = caller
    return {
      principal: { id, name, role, via },
      address,
      requestId: caller.requestId,
      because,
      connectedAtMs: connection.connectedAtMs,
      isOpen: () => !socket.destroyed,
    }
  }
  /** False for a request that is not from a member, which gets no response. */
  const admit = (request: IncomingMessage): boolean => {
    const socket = request.socket as TLSSocket
    const caller = callerOn(socket, request.headers[CALLER_HEADER])
    if (caller === undefined) socket.destroy()
    else markForwarded(request, caller)
    return caller !== undefined
  }

  let isReady = false
  const whenReady = (serve: () => void) => {
    // Querying it each time would take longer than many a response.
    if (isReady) return serve()
    void ready().then(() => {
      isReady = true
      serve()
    })
  }
  const server = createServer(
    {
      ...keys,
      requestCert: true,
      rejectUnauthorized: true,
      minVersion: 'TLSv1.3',
      handshakeTimeout: 10_000,
      // An ordinary response declines any other protocol, and keeps the connection open.
      shouldUpgradeCallback: ({ headers }) => PROTOCOLS.includes(headers.upgrade?.toLowerCase() ?? ''),
    },
    (request, response) => {
      if (admit(request)) whenReady(() => routing(request, response))
    },
  )
  // Clients without a certificate must not use up the connections for members.
  limitConnections(server, { max: 4_096, perAddress: 1_024 })
  // Uploads may take long; an idle connection is closed later than the other members do.
  server.requestTimeout = 0
  server.keepAliveTimeout = 75_000
  // Includes those in their handshake, which would otherwise become connections that outlive `close`.
  const sockets = new Set<Duplex>()
  server.on('connection', socket => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
  })
  server.on('secureConnection', socket => {
    if (isRevoked(socket)) return void socket.destroy()
    const hostId = String(socket.getPeerCertificate().subject?.CN)
    markAuthenticated(server, socket)
    connections.set(socket, { hostId, connectedAtMs: performance.now() })
    socket.once('close', () => connections.delete(socket))
  })
  server.on('tlsClientError', (_error, socket) => socket.destroy())
  server.on('upgrade', (request, socket, head) => {
    if (!admit(request)) return
    const hostId = connections.get(socket as TLSSocket)?.hostId
    if (request.headers.upgrade === STREAM && hostId !== undefined)
      return streams(acceptStream(socket, head), { hostId, path: request.url ?? '' })
    whenReady(() => passUpgrade(upgrades, request, socket as TLSSocket, head))
  })

  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    // "::" serves IPv4 too, and is the default where the kernel has IPv6.
    server.listen({ port, ...(address === '::' ? {} : { host: address }) }, resolve)
  })
  return {
    setKeys(next) {
      server.setSecureContext({ ...next, minVersion: 'TLSv1.3' })
      authorities = pemBlocks(next.ca.toString()).map(({ pem }) => new X509Certificate(pem))
      for (const socket of connections.keys()) if (isRevoked(socket)) socket.destroy()
    },
    close: () =>
      new Promise(resolve => {
        server.close(() => resolve())
        for (const socket of [...connections.keys(), ...sockets]) socket.destroy()
      }),
  }
}

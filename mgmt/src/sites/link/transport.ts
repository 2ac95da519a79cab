import { once } from 'node:events'
import { request } from 'node:https'
import type { Socket } from 'node:net'
import { connect, createServer, type TLSSocket } from 'node:tls'
import { explainConnection } from '../../system/network/connection-error.ts'
import type { SiteEndpoint } from '../site.rules.ts'

/**
 * A connection between two sites: an HTTP upgrade on the port of the UI, with mutual TLS inside. The outer certificate
 * proves nothing, so it can be renewed, or be that of a reverse proxy. Callers check the inner one.
 */

export const PROTOCOL = 'lqx-site'
export const LINK_PATH = '/api/v1/site-link/'
export const HANDSHAKE_MS = 10_000
const KEEP_ALIVE_MS = 15_000
const GONE = 410

/** The other host speaks the protocol, but does not know the link, or has no pairing code. */
export class UnknownLinkError extends Error {}

const tlsOptions = (keyPair: string) =>
  ({ key: keyPair, cert: keyPair, minVersion: 'TLSv1.3', requestCert: true, rejectUnauthorized: false }) as const

export const fingerprintOf = (socket: TLSSocket): string | undefined => socket.getPeerX509Certificate()?.fingerprint256

function tie(outer: Socket, inner: TLSSocket): TLSSocket {
  outer.on('error', () => inner.destroy())
  return inner.on('error', () => inner.destroy()).once('close', () => outer.destroy())
}

function refusalOf(status: number | undefined, { host, port }: SiteEndpoint): Error {
  if (status === GONE) return new UnknownLinkError(`${host} does not know this site. It may have been removed there.`)
  return new Error(
    `${host} port ${port} accepts no link (HTTP ${status}). Check the address, the version of that host, and that a reverse proxy passes upgrades on.`,
  )
}

/** Rejects with a sentence for administrators. `cancel` only applies until the connection is open. */
export function dial(endpoint: SiteEndpoint, path: string, keyPair: string, cancel: AbortSignal): Promise<TLSSocket> {
  const { host, port } = endpoint
  const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>()
  const headers = { connection: 'Upgrade', upgrade: PROTOCOL }
  const outgoing = request({ host, port, path: LINK_PATH + path, headers, agent: false, rejectUnauthorized: false })
  let inner: TLSSocket | undefined
  const fail = (error: unknown) => reject(explainConnection(error, { server: host, port }))
  const giveUp = () => reject(new Error(`The connection to ${host} port ${port} timed out.`))
  const timer = setTimeout(giveUp, HANDSHAKE_MS)
  cancel.addEventListener('abort', giveUp)
  outgoing.on('error', fail).once('response', ({ statusCode }) => reject(refusalOf(statusCode, endpoint)))
  outgoing.once('upgrade', (_response, outer) => {
    outer.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS)
    const socket = tie(outer, connect({ socket: outer, ...tlsOptions(keyPair) }))
    socket.once('error', fail).once('secureConnect', () => resolve(socket))
    inner = socket
  })
  outgoing.end()
  promise.catch(() => (inner ?? outgoing).destroy())
  return promise.finally(() => {
    clearTimeout(timer)
    cancel.removeEventListener('abort', giveUp)
  })
}

export function refuse(outer: Socket): void {
  outer.end(`HTTP/1.1 ${GONE} Gone\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`, () => outer.destroy())
}

/** Responds to an upgrade, and is the server of the inner handshake. */
export async function accept(outer: Socket, keyPair: string): Promise<TLSSocket> {
  const head = `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${PROTOCOL}\r\n\r\n`
  outer.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS)
  await new Promise(written => outer.write(head, written))
  if (outer.destroyed) throw new Error('the connection ended')
  const server = createServer(tlsOptions(keyPair))
  const failed = new AbortController()
  server.on('tlsClientError', error => failed.abort(error))
  const timer = setTimeout(() => failed.abort(), HANDSHAKE_MS).unref()
  try {
    const secured = once(server, 'secureConnection', { signal: failed.signal })
    server.emit('connection', outer)
    const [inner] = await secured
    return tie(outer, inner)
  } finally {
    clearTimeout(timer)
  }
}

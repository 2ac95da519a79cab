import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { connect, type TLSSocket } from 'node:tls'

const CONNECT_MS = 10_000
const MAX_BYTES = 64 * 1024 * 1024

export interface PinnedRequest {
  /** A name or an address. */
  host: string
  port: number
  path: string
  /**
   * SHA-256 of the only accepted certificate. Without it, any is accepted, and `body` has to authenticate the server.
   */
  fingerprint?: string
  /** Sent as JSON. Called with the fingerprint of the certificate. */
  body: (fingerprint: string) => unknown
  signal?: AbortSignal
  timeoutMs?: number
}

/** A TLS connection that accepts any certificate. The caller checks its fingerprint before sending anything. */
export const connectUnverified = (host: string, port: number, signal: AbortSignal): Promise<TLSSocket> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted()
    const socket = connect({
      host,
      port,
      rejectUnauthorized: false,
      minVersion: 'TLSv1.2',
      ALPNProtocols: ['http/1.1'],
    })
    const stop = () => socket.destroy(new Error('it is not responding'))
    signal.addEventListener('abort', stop, { once: true })
    socket.once('secureConnect', () => {
      signal.removeEventListener('abort', stop)
      resolve(socket)
    })
    socket.once('error', reject)
  })

async function jsonOf(response: IncomingMessage): Promise<unknown> {
  const pieces: Buffer[] = []
  let length = 0
  for await (const piece of response) {
    length += piece.length
    if (length > MAX_BYTES) throw new Error('the response is too long')
    pieces.push(piece)
  }
  return JSON.parse(Buffer.concat(pieces).toString() || 'null')
}

/** Posts JSON to a host whose certificate is known by its fingerprint. Rejects when there is no response. */
export async function postPinned(options: PinnedRequest): Promise<{ status: number; body: unknown }> {
  const { host, port, path, fingerprint, timeoutMs = 30_000 } = options
  const limit = AbortSignal.any([...(options.signal ? [options.signal] : []), AbortSignal.timeout(timeoutMs)])
  const socket = await connectUnverified(host, port, AbortSignal.any([limit, AbortSignal.timeout(CONNECT_MS)]))
  try {
    const found = socket.getPeerCertificate().fingerprint256
    if (fingerprint !== undefined && found !== fingerprint) throw new Error('another host responds at this address')
    const payload = Buffer.from(JSON.stringify(options.body(found)))
    const headers = { 'content-type': 'application/json', 'content-length': payload.length }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const sent = request(
        { host, port, path, method: 'POST', headers, signal: limit, createConnection: () => socket },
        resolve,
      )
      sent.once('error', reject)
      sent.end(payload)
    })
    return { status: response.statusCode ?? 0, body: await jsonOf(response) }
  } finally {
    socket.destroy()
  }
}

import { isIPv6 } from 'node:net'
import { connect, type TLSSocket } from 'node:tls'
import { forFirstRequest } from './first-request.ts'
import { httpRequest, readResponse } from './http-client.ts'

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
      resolve(forFirstRequest(socket))
    })
    socket.once('error', reject)
  })

/** Posts JSON to a host whose certificate is known by its fingerprint. Rejects when there is no response. */
export async function postPinned(options: PinnedRequest): Promise<{ status: number; body: unknown }> {
  const { host, port, path, fingerprint, timeoutMs = 30_000 } = options
  const limit = AbortSignal.any([...(options.signal ? [options.signal] : []), AbortSignal.timeout(timeoutMs)])
  const socket = await connectUnverified(host, port, AbortSignal.any([limit, AbortSignal.timeout(CONNECT_MS)]))
  try {
    const found = socket.getPeerCertificate().fingerprint256
    if (fingerprint !== undefined && found !== fingerprint) throw new Error('another host responds at this address')
    const response = await httpRequest(
      new URL(`https://${isIPv6(host) ? `[${host.replace(/%.*/, '')}]` : host}:${port}`),
      {
        path,
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(options.body(found)),
        signal: limit,
        via: { createConnection: () => socket },
      },
    )
    const { status, body } = await readResponse(response, MAX_BYTES)
    return { status, body: JSON.parse(body.toString() || 'null') }
  } finally {
    socket.destroy()
  }
}

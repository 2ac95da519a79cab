import { createHash, X509Certificate } from 'node:crypto'
import { Agent, type RequestOptions } from 'node:https'
import { isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect, type TLSSocket } from 'node:tls'
import { forFirstRequest } from '../../mgmt/src/system/network/first-request.ts'
import { failure } from './errors.ts'
import type { Settings } from './settings.ts'

const CONNECT_MS = 10_000

export interface Identity {
  /** Of the certificate, as the host's console shows it. */
  fingerprint: string
  /** Of the public key, which a host keeps when it renews its own certificate. */
  keyPin: string
  /** A trusted CA has issued the certificate for this address. */
  verified: boolean
}

/** The caller decides whether to trust the socket, before it writes anything. */
function handshake(host: string, port: number, ca: string | string[] | undefined): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, ca, rejectUnauthorized: false, ...(!isIP(host) && { servername: host }) })
    const deadline = setTimeout(() => socket.destroy(new Error('timed out')), CONNECT_MS)
    socket.once('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(deadline)
      reject(failure('unreachable', `Cannot connect to ${host}, port ${port} (${error.code ?? error.message}).`))
    })
    socket.once('secureConnect', () => {
      clearTimeout(deadline)
      resolve(socket.setNoDelay().setKeepAlive(true, 15_000))
    })
  })
}

function identityOf(socket: TLSSocket): Identity {
  const certificate = new X509Certificate(socket.getPeerCertificate().raw)
  const key = certificate.publicKey.export({ type: 'spki', format: 'der' })
  const keyPin = `sha256//${createHash('sha256').update(key).digest('base64')}`
  return { fingerprint: certificate.fingerprint256, keyPin, verified: socket.authorized }
}

export const isTrusted = ({ fingerprint, keyPin, verified }: Identity, pins: string[]) =>
  pins.length > 0 ? pins.includes(fingerprint) || pins.includes(keyPin) : verified

/** Reads the certificate of a host, and sends nothing. */
export async function identify(origin: string, ca?: string): Promise<Identity> {
  const { hostname, port } = new URL(origin)
  const socket = await handshake(hostname.replace(/^\[|\]$/g, ''), Number(port || 443), ca)
  const identity = identityOf(socket)
  socket.destroy()
  return identity
}

/** Hands a connection to a request only after its certificate is accepted, so a token never reaches another server. */
export class VerifyingAgent extends Agent {
  private readonly trust: Pick<Settings, 'ca' | 'pins'>

  constructor(trust: Pick<Settings, 'ca' | 'pins'>) {
    // Idle connections close before the host would close them.
    super({ keepAlive: true, timeout: 4_000 })
    this.trust = trust
  }

  private async open(host: string, port: number): Promise<TLSSocket> {
    const { ca, pins } = this.trust
    // An empty list saves loading the system's CAs, which a pin does not need.
    const socket = await handshake(host, port, pins.length > 0 ? [] : ca)
    const identity = identityOf(socket)
    if (isTrusted(identity, pins)) return socket
    socket.destroy()
    const reason = pins.length > 0 ? 'is not the pinned one' : `is not trusted (${socket.authorizationError})`
    throw failure(
      'untrusted',
      `The certificate of ${host} ${reason}. Its fingerprint is ${identity.fingerprint}. ` +
        'If the console of the host shows the same, specify it as the fingerprint.',
    )
  }

  override createConnection(options: RequestOptions, done?: (error: Error | null, socket: Duplex) => void): undefined {
    this.open(options.host ?? '', Number(options.port)).then(
      socket => done?.(null, forFirstRequest(socket)),
      error => done?.(error, undefined as never),
    )
  }
}

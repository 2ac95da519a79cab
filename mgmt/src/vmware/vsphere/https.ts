import { X509Certificate } from 'node:crypto'
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import { Agent, request } from 'node:https'
import type { TLSSocket } from 'node:tls'
import { parseEndpoint } from '../../core/lib/endpoint.ts'
import { readUpTo } from '../../core/lib/read-up-to.ts'
import { withIdleTimeout } from '../../system/idle-timeout.ts'
import { connectUnverified } from '../../system/network/pinned-https.ts'
import { SourceError } from '../sources/source.errors.ts'
import type { VmwareCertificate } from '../sources/source.schema.ts'
import { Throttle } from './throttle.ts'

const CONNECT_MS = 10_000
const KEEP_ALIVE_MS = 4_000
const SILENCE_MS = 120_000
/** After each 503. Together they outlast the 30 seconds for which an overloaded ESXi host refuses requests. */
const PAUSES_MS = [250, 1_000, 4_000, 10_000, 20_000]

export interface Server {
  address: string
  /** SHA-256, or the SHA-1 by which vCenter knows a host. */
  fingerprint: string
}

export interface HttpRequest {
  /** Each has a throttle of its own: four long transfers must not keep their leases from being renewed. */
  lane: 'api' | 'tags' | 'disks'
  /** See `Throttle`. */
  kind?: 'export' | 'urgent export'
  method: 'GET' | 'POST' | 'DELETE'
  path: string
  headers?: OutgoingHttpHeaders
  body?: string | undefined
  /** How long the server may send nothing. */
  silenceMs?: number
}

/** Counts against the limit of its server until it is disposed of. */
export interface HttpResponse extends Disposable {
  status: number
  headers: IncomingMessage['headers']
  body: AsyncIterable<Buffer>
}

const NETWORK_ERRORS: readonly [RegExp, string][] = [
  [/ENOTFOUND|EAI_AGAIN/, 'its name cannot be resolved'],
  [/ECONNREFUSED/, 'it refuses connections on this port'],
  [/UNREACH/, 'there is no route to it'],
  [/ECONNRESET|EPIPE|PREMATURE_CLOSE/, 'the connection was interrupted'],
  [/SSL|TLS|EPROTO/, 'it does not offer TLS 1.2 or later on this port'],
  [/ABORT|ETIMEDOUT/, 'it is not responding'],
]

function failure(address: string, error: unknown, signal: AbortSignal): unknown {
  if (signal.aborted && signal.reason?.name !== 'TimeoutError') return signal.reason
  if (error instanceof SourceError) return error
  const { code = '', message } = error as NodeJS.ErrnoException
  const reason = NETWORK_ERRORS.find(([codes]) => codes.test(signal.aborted ? 'ETIMEDOUT' : code))?.[1] ?? message
  return new SourceError('unavailable', `The connection to ${address} has failed: ${reason}.`, error)
}

function endpointOf(address: string): { host: string; port: number } {
  const found = parseEndpoint(address)
  if ('problem' in found) throw new SourceError('malformed', `"${address}" is not the address of a host.`)
  return { host: found.host, port: found.port ?? 443 }
}

async function connect(address: string, ...signals: AbortSignal[]) {
  const { host, port } = endpointOf(address)
  const socket = await connectUnverified(host, port, AbortSignal.any([...signals, AbortSignal.timeout(CONNECT_MS)]))
  return { socket, certificate: new X509Certificate(socket.getPeerCertificate().raw) }
}

export async function readCertificate(address: string, signal: AbortSignal): Promise<VmwareCertificate> {
  const { socket, certificate } = await connect(address, signal).catch(error => {
    throw failure(address, error, signal)
  })
  socket.destroy()
  const inOneLine = (name = '') => name.replaceAll('\n', ', ')
  return {
    address,
    subject: inOneLine(certificate.subject),
    issuer: inOneLine(certificate.issuer),
    validTo: certificate.validToDate.toISOString(),
    fingerprint: certificate.fingerprint256,
    sha1Fingerprint: certificate.fingerprint,
  }
}

/** The host name of a server, and the IP address at which it responds. */
export async function namesOfServer(address: string, signal: AbortSignal): Promise<string[]> {
  const { socket } = await connect(address, signal).catch(error => {
    throw failure(address, error, signal)
  })
  const { remoteAddress = '' } = socket
  socket.destroy()
  return [endpointOf(address).host.toLowerCase(), remoteAddress]
}

async function connectPinned({ address, fingerprint }: Server): Promise<TLSSocket> {
  const { socket, certificate } = await connect(address)
  if ([certificate.fingerprint256, certificate.fingerprint].includes(fingerprint.toUpperCase()))
    return socket.setNoDelay()
  socket.destroy()
  throw new SourceError(
    'certificate',
    `${address} has a different certificate than expected, so nothing was sent to it. Its fingerprint is ${certificate.fingerprint256}.`,
  )
}

/** A request only gets a connection whose certificate has been compared. */
function pinnedAgent(server: Server): Agent {
  const agent = new Agent({ keepAlive: true, timeout: KEEP_ALIVE_MS })
  agent.createConnection = (_options, callback) => {
    const done = callback as (error: Error | null, socket?: TLSSocket) => void
    connectPinned(server).then(socket => done(null, socket), done)
    return undefined
  }
  return agent
}

function exchange(agent: Agent, address: string, wanted: HttpRequest, signal: AbortSignal): Promise<IncomingMessage> {
  const { method, path, headers, body, silenceMs = SILENCE_MS } = wanted
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>()
  const sent = request({ ...endpointOf(address), agent, method, path, headers, signal }, resolve)
  const silence = setTimeout(() => sent.destroy(new Error('it is not responding')), silenceMs)
  sent.on('error', reject).end(body)
  return promise.finally(() => clearTimeout(silence))
}

async function* bodyOf(response: IncomingMessage, silenceMs: number, explain: (error: unknown) => unknown) {
  try {
    yield* withIdleTimeout(response, silenceMs)
  } catch (error) {
    throw explain(error)
  }
}

export type Send = (server: Server, request: HttpRequest, signal: AbortSignal) => Promise<HttpResponse>

/** HTTPS to vCenter and ESXi hosts. It follows no redirects, and idle connections close themselves. */
export function createSender(): Send {
  const agents = new Map<string, Agent>()
  const throttles = new Map<string, Throttle>()

  const send: Send = async (server, wanted, signal) => {
    const { address, fingerprint } = server
    const [agentKey, throttleKey] = [`${address} ${fingerprint}`, `${address} ${wanted.lane}`]
    const agent = agents.get(agentKey) ?? pinnedAgent(server)
    const throttle = throttles.get(throttleKey) ?? new Throttle()
    agents.set(agentKey, agent)
    throttles.set(throttleKey, throttle)

    using held = new DisposableStack()
    held.use(await throttle.enter(wanted.kind ?? 'request', signal))
    // Tags are optional, and their service is often down for good.
    for (const pauseMs of wanted.lane === 'tags' ? [0] : [...PAUSES_MS, 0]) {
      await throttle.resumed(signal)
      const response = await exchange(agent, address, wanted, signal)
      const { statusCode: status = 0, headers } = response
      if (status !== 503) {
        held.defer(() => response.destroy())
        const body = bodyOf(response, wanted.silenceMs ?? SILENCE_MS, error => failure(address, error, signal))
        return Object.assign(held.move(), { status, headers, body })
      }
      response.destroy()
      throttle.pause(pauseMs)
    }
    throw new SourceError('unavailable', `${address} is overloaded or still starting (HTTP 503).`)
  }

  return (server, wanted, signal) =>
    // Many requests share the caller's signal, and Node warns about that many listeners.
    send(server, wanted, AbortSignal.any([signal])).catch(error => {
      throw failure(server.address, error, signal)
    })
}

export async function readBody({ body }: HttpResponse, maxBytes: number): Promise<Buffer> {
  const bytes = await readUpTo(body, maxBytes)
  if (bytes.length > maxBytes) throw new SourceError('malformed', 'The server has sent more data than expected.')
  return bytes
}

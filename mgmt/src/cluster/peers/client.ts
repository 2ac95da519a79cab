import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import { Agent, type RequestOptions, request as send } from 'node:https'
import { isIPv6, type LookupFunction } from 'node:net'
import type { Duplex, Readable } from 'node:stream'
import { connect as connectTls, type SecureContext, TLSSocket } from 'node:tls'
import { ApiError } from '../../core/api/errors.ts'
import { CALLER_HEADER } from '../../core/http/forwarded.ts'
import { newId } from '../../core/lib/id.ts'
import { responseTimeout } from '../../core/lib/response-timeout.ts'
import type { Members } from '../membership/members.ts'
import { type Caller, encodeCaller } from './caller.ts'
import { describeCertificate, type MemberCertificate } from './certificates.ts'
import { type Contacts, createContacts } from './contacts.ts'
import { PING } from './heartbeat.ts'
import { openStream } from './streams.ts'
import { createUnderWay } from './under-way.ts'
import { openWebSocket } from './web-socket.ts'

/** Until any address of a member accepts a connection. */
const CONNECT_MS = 3_000
/** From then on until TLS is set up: a busy host accepts connections, and responds late. */
const HANDSHAKE_MS = 10_000
const PROBE_MS = CONNECT_MS + 2 * HANDSHAKE_MS

/** Addresses of a member in host networks. */
export type PeerPaths = readonly { network: string; address: string }[]

export interface PeerRequest {
  method?: string
  /** Including its query. */
  path: string
  headers?: OutgoingHttpHeaders
  body?: Readable | Buffer | string
  signal?: AbortSignal
  /** The user; by default, this host itself. */
  caller?: Caller
  /** On a new connection, which proves that the member can be reached now. */
  freshConnection?: boolean
  /** If there are any, they replace the management network, also when they fail: it may not bear the load. */
  paths?: PeerPaths
}

export interface PeerClient {
  readonly contacts: Contacts
  /**
   * The response of a member, with any status. Rejects with `unavailable`: at once when the member is known not to
   * respond.
   */
  request(hostId: string, request: PeerRequest): Promise<IncomingMessage>
  /** The request itself, for upgrades. */
  open(hostId: string, request: PeerRequest): ClientRequest
  /** A WebSocket as a stream of bytes, for clients with other protocols. Rejects with `unavailable`. */
  connect(hostId: string, request: Required<Pick<PeerRequest, 'path' | 'caller' | 'signal'>>): Promise<Duplex>
  /** A connection for another protocol, until `signal` is aborted. Rejects with `unavailable`. */
  stream(hostId: string, path: string, signal: AbortSignal, paths?: PeerPaths): Promise<Duplex>
  /** For new connections. */
  setSecureContext(next: SecureContext): void
  nameOf(hostId: string): string
  /** The last known one. */
  certificateOf(hostId: string): MemberCertificate | undefined
  /** Whether it is a member. */
  knows(hostId: string): boolean
}

/** The message for requests that need a host that does not respond. */
export function silentHost(name: string, since: string | null, cause?: unknown): ApiError {
  const when = since === null ? '' : ` (since ${since.slice(0, 16).replace('T', ' ')} UTC)`
  return new ApiError('unavailable', `The host ${name} is not responding${when}. Try again when it is back.`, { cause })
}

function unreachableOver(paths: PeerPaths, name: string, cause: unknown): ApiError {
  const networks = paths.map(({ network }) => `"${network}"`).join(' or ')
  const message = `The host ${name} cannot be reached over the host network ${networks}. Test it under Networking → Host networks.`
  return new ApiError('unavailable', message, { cause })
}

/**
 * Headers that define the end of the request, as it is sent. Connections serve one request after another: surplus or
 * missing bytes would be read as part of the next request, which could then claim any user.
 */
function framed({ headers, body }: PeerRequest): OutgoingHttpHeaders {
  const { 'content-length': length, 'transfer-encoding': _, ...others } = headers ?? {}
  if (body === undefined) return others
  if (typeof body === 'string' || Buffer.isBuffer(body)) return { ...others, 'content-length': Buffer.byteLength(body) }
  return { ...others, ...(length === undefined ? { 'transfer-encoding': 'chunked' } : { 'content-length': length }) }
}

/** Requests to other members. Their certificates contain host ids, so names and addresses may change. */
export function createPeerClient(options: {
  hostId: string
  members: Members
  secureContext: SecureContext
  signal: AbortSignal
}): PeerClient {
  const { members, signal } = options
  let { secureContext } = options
  const agent = new Agent({ keepAlive: true, maxCachedSessions: 0 })
  signal.addEventListener('abort', () => agent.destroy(), { once: true })
  const self: Caller = {
    id: options.hostId,
    name: 'system',
    role: 'administrator',
    via: 'token',
    address: '',
    requestId: '',
  }
  const nameOf = (hostId: string) => members.get(hostId)?.name ?? hostId
  const certificates = new Map<string, MemberCertificate>()
  const underWay = createUnderWay(signal)

  /**
   * Node tries all addresses one after another. Without a network that fails at once: the request has to listen to its
   * connection by then, or the error ends the service.
   */
  const lookupIn =
    (paths: PeerPaths): LookupFunction =>
    (hostId, { all }, done) => {
      const addresses = paths.length > 0 ? paths.map(({ address }) => address) : members.get(hostId)?.addresses
      const found = (addresses ?? []).map(address => ({ address, family: isIPv6(address) ? 6 : 4 }))
      const [first] = found
      if (first === undefined) setImmediate(done, new Error(`no address of ${nameOf(hostId)} is known`), [])
      else if (all) setImmediate(done, null, found)
      else setImmediate(done, null, first.address, first.family)
    }
  const lookup = lookupIn([])

  const connect = (hostId: string) =>
    connectTls({ host: hostId, servername: hostId, port: members.get(hostId)?.ports.api ?? 0, lookup, secureContext })
  const open: PeerClient['open'] = (hostId, wanted) => {
    const { method = 'GET', path, caller, freshConnection, paths = [], signal } = wanted
    const settings: RequestOptions & { secureContext: SecureContext } = {
      // The agent reuses connections by name, whichever network they are in.
      agent: freshConnection || paths.length > 0 ? new Agent({ maxCachedSessions: 0 }) : agent,
      host: hostId,
      servername: hostId,
      port: members.get(hostId)?.ports.api,
      lookup: lookupIn(paths),
      secureContext,

      method,
      path,
      headers: { ...framed(wanted), [CALLER_HEADER]: encodeCaller(caller ?? { ...self, requestId: newId() }) },
      ...(signal && { signal }),
    }
    const request = send(settings)
    underWay.add(hostId, request)
    request.once('socket', socket => {
      if (!socket.connecting) return
      const within = (ms: number) => responseTimeout(ms, () => socket.destroy(new Error('it did not connect in time')))
      let cancel = within(CONNECT_MS)
      socket
        .once('close', () => cancel())
        .once('connect', () => {
          cancel()
          cancel = within(HANDSHAKE_MS)
        })
        .once('secureConnect', () => {
          cancel()
          const shown = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined
          if (shown !== undefined) certificates.set(hostId, describeCertificate(shown))
        })
    })
    return request
  }

  const attempt = (hostId: string, wanted: PeerRequest): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const [request, before] = [open(hostId, wanted), contacts.of(hostId)]
      let isConnected = false
      request.once('socket', socket => {
        isConnected = !socket.connecting
        if (isConnected) return
        socket.once('secureConnect', () => {
          isConnected = true
        })
      })
      request.once('response', response => {
        contacts.heard(hostId)
        // A response that arrived before the whole body was sent: the rest is not needed.
        response.once('end', () => void (request.writableFinished || request.destroy()))
        resolve(response)
      })
      // Also after the response, whose reader detects the error itself.
      request.on('error', error => {
        if (wanted.signal?.aborted) return reject(error)
        if (wanted.paths?.length) return reject(unreachableOver(wanted.paths, nameOf(hostId), error))
        if (!isConnected) contacts.lost(hostId, before)
        reject(silentHost(nameOf(hostId), contacts.of(hostId).since, error))
      })
      const { body } = wanted
      if (body === undefined || typeof body === 'string' || Buffer.isBuffer(body)) request.end(body)
      else body.pipe(request)
    })

  const contacts = createContacts(async hostId => {
    // A member that has left does not have to respond.
    if (members.get(hostId) === undefined)
      return contacts.heard(hostId)
      // The next probe waits for this one.
    ;(await attempt(hostId, { path: PING, signal: AbortSignal.timeout(PROBE_MS) })).resume()
  }, signal)
  contacts.onChange((hostId, { responds }) => {
    if (responds) return
    // Idle connections may lead to a former address of the host, where a request would wait for minutes.
    for (const [name, idle] of Object.entries(agent.freeSockets))
      if (name.startsWith(`${hostId}:`)) for (const socket of [...(idle ?? [])]) socket.destroy()
    underWay.endStuck(hostId, () => !contacts.of(hostId).responds).catch(() => {})
  })

  return {
    contacts,
    open,
    setSecureContext(next) {
      secureContext = next
      for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy()
    },
    nameOf,
    certificateOf: hostId => certificates.get(hostId),
    knows: hostId => members.get(hostId) !== undefined,
    async connect(hostId, { path, caller, signal }) {
      const port = members.get(hostId)?.ports.api
      const { responds, since } = contacts.of(hostId)
      if (port === undefined || !responds) throw silentHost(nameOf(hostId), since)
      const open = () => connect(hostId)
      const headers = { [CALLER_HEADER]: encodeCaller(caller) }
      try {
        return await openWebSocket(`wss://${hostId}:${port}${path}`, { open, headers, signal })
      } catch (error) {
        throw silentHost(nameOf(hostId), null, error)
      }
    },
    async stream(hostId, path, until, paths = []) {
      const { responds, since } = contacts.of(hostId)
      if (!responds) throw silentHost(nameOf(hostId), since)
      try {
        return await openStream(headers => open(hostId, { path, headers, paths }), AbortSignal.any([signal, until]))
      } catch (error) {
        throw paths.length > 0 ? unreachableOver(paths, nameOf(hostId), error) : silentHost(nameOf(hostId), null, error)
      }
    },
    async request(hostId, wanted) {
      const { responds, since } = contacts.of(hostId)
      // Silence at its management address says nothing about another network.
      const probesPath = wanted.freshConnection && wanted.paths?.length
      if (!responds && !probesPath) throw silentHost(nameOf(hostId), since)
      return await attempt(hostId, wanted)
    },
  }
}

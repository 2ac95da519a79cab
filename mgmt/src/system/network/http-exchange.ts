import { globalAgent as plainAgent } from 'node:http'
import { Agent, globalAgent, type RequestOptions } from 'node:https'
import type { Duplex } from 'node:stream'
import { type ConnectionOptions, connect, createSecureContext, type SecureContext } from 'node:tls'
import { forFirstRequest } from './first-request.ts'
import {
  type HttpProxy,
  type HttpRequest,
  type HttpResponse,
  httpRequest,
  readResponse,
  tunnel,
} from './http-client.ts'

const CONNECT_MS = 15_000

/** Keeps TLS connections to one server open through a proxy. */
class ProxyAgent extends Agent {
  readonly #origin: URL
  readonly #proxy: HttpProxy
  readonly #secureContext: SecureContext

  /** `ca` (PEM) is trusted for the server, instead of the CAs of the proxy. */
  constructor(origin: URL, proxy: HttpProxy, ca: string | undefined) {
    super({ keepAlive: true, timeout: 5_000 })
    this.#origin = origin
    this.#proxy = proxy
    const trusted = ca ?? proxy.ca
    this.#secureContext = createSecureContext(trusted ? { ca: trusted, allowPartialTrustChain: true } : {})
  }

  override createConnection(options: RequestOptions, done?: (error: Error | null, socket: Duplex) => void): undefined {
    const late = new AbortController()
    const timer = setTimeout(() => late.abort(), CONNECT_MS)
    const { host, servername } = options as ConnectionOptions
    tunnel(this.#origin, this.#proxy, late.signal)
      .then(socket => connect({ socket, host, servername, secureContext: this.#secureContext }))
      .then(secure => done?.(null, forFirstRequest(secure)))
      .catch(error => done?.(error, undefined as never))
      .finally(() => clearTimeout(timer))
  }
}

type Exchange = (request: HttpRequest & { maxResponseBytes: number }) => Promise<HttpResponse>

/** Sends requests to one server, on connections that are kept for the next. `ca` (PEM) replaces the public CAs. */
export function httpExchanges(
  origin: URL,
  { ca, proxy }: { ca: string | undefined; proxy: HttpProxy | undefined },
): Exchange {
  const agent = origin.protocol === 'http:' ? plainAgent : proxy ? new ProxyAgent(origin, proxy, ca) : globalAgent
  return async request =>
    await readResponse(await httpRequest(origin, { ...request, ca, proxy, via: { agent } }), request.maxResponseBytes)
}

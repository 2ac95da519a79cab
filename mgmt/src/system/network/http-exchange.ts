import {
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request as requestHttp,
} from 'node:http'
import { type RequestOptions, request as requestHttps } from 'node:https'
import { pipeline } from 'node:stream/promises'
import { type HttpProxy, refusal, toProxy, unreachable } from './http-get.ts'
import { ProxyAgent } from './proxy-agent.ts'

export interface HttpRequest {
  method: string
  path: string
  headers: OutgoingHttpHeaders
  body: AsyncIterable<Buffer>
  /** The request fails when nothing is sent or received for this long. */
  idleMs: number
  maxResponseBytes: number
  signal: AbortSignal
}

export interface HttpResponse {
  status: number
  headers: IncomingHttpHeaders
  body: Buffer
}

export interface Route {
  /** PEM; trusted instead of the public CAs. */
  ca: string | undefined
  proxy: HttpProxy | undefined
}

/** Sends requests to one server, on connections that are kept for the next. Follows no redirect. */
export function httpExchanges(origin: URL, { ca, proxy }: Route): (request: HttpRequest) => Promise<HttpResponse> {
  if (origin.protocol === 'https:') {
    const route = proxy ? { agent: new ProxyAgent(origin, proxy, ca) } : ca && { ca, allowPartialTrustChain: true }
    return request => exchange(options => requestHttps(origin, { ...options, ...(route || {}) }), request)
  }
  if (proxy === undefined) return request => exchange(options => requestHttp(origin, options), request)
  return async request => {
    const named = { ...request, path: origin.origin + request.path }
    const response = await exchange(options => toProxy(proxy, options), named).catch(error => {
      throw unreachable(proxy, error)
    })
    if (response.status === 407) throw refusal(proxy, origin, response.status)
    return response
  }
}

async function exchange(send: (options: RequestOptions) => ClientRequest, options: HttpRequest): Promise<HttpResponse> {
  const { body, idleMs, maxResponseBytes, ...rest } = options
  const request = send({ ...rest, timeout: idleMs })
  request.on('timeout', () => request.destroy(new Error(`no response within ${idleMs / 1000} seconds`)))
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    pipeline(body, request.once('response', resolve).on('error', reject)).catch(reject)
  })
  const parts: Buffer[] = []
  let length = 0
  for await (const part of response) {
    parts.push(part)
    length += part.length
    if (length > maxResponseBytes) throw new Error('the response is too large')
  }
  // A server may refuse a request before it has the body.
  if (!request.writableEnded) request.destroy()
  return { status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(parts) }
}

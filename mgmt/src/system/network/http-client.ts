import {
  type Agent,
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request as requestHttp,
} from 'node:http'
import { type RequestOptions, request as requestHttps } from 'node:https'
import { isIP, type LookupFunction, type Socket } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { connect } from 'node:tls'
import { urlToHttpOptions } from 'node:url'
import { readUpTo } from '../../core/lib/read-up-to.ts'
import { explainConnection } from './connection-error.ts'
import { forFirstRequest } from './first-request.ts'

export interface HttpProxy {
  url: URL
  /** The value of `Proxy-Authorization`. */
  authorization: string | undefined
  /** The CAs (PEM) to trust for the proxy and for the servers behind it; undefined for the public ones. */
  ca: string[] | undefined
}

/** The proxy cannot be reached, or does not pass a request on. */
export class ProxyError extends Error {
  /** Undefined when it did not respond. */
  readonly status: number | undefined

  constructor(message: string, status: number | undefined, cause?: unknown) {
    super(message, { cause })
    this.name = 'ProxyError'
    this.status = status
  }
}

export interface HttpRequest {
  /** By default POST with a body, and GET without. */
  method?: string
  /** Sent as it is, instead of the path of the URL, which is normalised. */
  path?: string
  headers: OutgoingHttpHeaders
  body?: string | AsyncIterable<Buffer> | undefined
  signal: AbortSignal
  /** The request fails when nothing is sent or received for this long. */
  idleMs?: number
  proxy?: HttpProxy | undefined
  /** For direct connections; a proxy resolves the name itself. */
  lookup?: LookupFunction | undefined
  /** The CAs (PEM) to trust for the server, instead of the public ones or those of the proxy. */
  ca?: string | string[] | undefined
  /** A connection that the caller has verified, or an agent that keeps them. By default each request has its own. */
  via?: { createConnection: () => Socket } | { agent: Agent }
}

export interface HttpResponse {
  status: number
  headers: IncomingHttpHeaders
  body: Buffer
}

/** Without the brackets of an IPv6 address. */
export const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/g, '')
export const portOf = (url: URL): number => Number(url.port || (url.protocol === 'https:' ? 443 : 80))

const requestFor = ({ protocol }: URL) => (protocol === 'https:' ? requestHttps : requestHttp)
/** TLS sends no address as the name of a server. */
const serverNameOf = (url: URL): string => (isIP(hostOf(url)) === 0 ? hostOf(url) : '')

const responseTo = (request: ClientRequest, { body, idleMs }: HttpRequest) =>
  new Promise<IncomingMessage>((resolve, reject) => {
    if (idleMs) request.on('timeout', () => request.destroy(new Error(`no response within ${idleMs / 1000} seconds`)))
    request.on('error', reject).once('response', response => {
      // A server may refuse a request before it has the body.
      resolve(response.once('end', () => request.writableEnded || request.destroy()))
    })
    if (typeof body === 'object') pipeline(body, request).catch(reject)
    else request.end(body)
  })

function toProxy({ url, authorization, ca }: HttpProxy, options: RequestOptions): ClientRequest {
  const headers = { ...options.headers, ...(authorization && { 'proxy-authorization': authorization }) }
  // Node would check the proxy's certificate against the Host header, which names the server behind it.
  const tls = { servername: serverNameOf(url), ...(ca && { ca, allowPartialTrustChain: true }) }
  return requestFor(url)(url, { ...options, ...tls, headers, agent: false })
}

function unreachable({ url }: HttpProxy, error: unknown): ProxyError {
  const { message } = explainConnection(error, { server: hostOf(url), port: portOf(url) })
  return new ProxyError(`The proxy cannot be used. ${message}`, undefined, error)
}

function refusal({ url, authorization }: HttpProxy, target: URL, status = 0): ProxyError {
  const login =
    authorization === undefined ? 'requires a user name and a password' : 'rejects the user name or password'
  const text = status === 407 || status === 401 ? login : `could not connect to ${target.host} (${status})`
  return new ProxyError(`The proxy ${url.host} ${text}.`, status)
}

/** A connection to the server of `url`, through which TLS passes from end to end. */
export async function tunnel(url: URL, proxy: HttpProxy, signal: AbortSignal): Promise<Socket> {
  const path = `${url.hostname}:${portOf(url)}`
  return await new Promise<Socket>((resolve, reject) => {
    toProxy(proxy, { method: 'CONNECT', path, headers: { host: path }, signal })
      .once('connect', ({ statusCode = 0 }: IncomingMessage, socket: Socket, head: Buffer) => {
        // The greeting of a mail server can arrive together with the response.
        if (head.length > 0) socket.unshift(head)
        if (statusCode >= 200 && statusCode < 300) return resolve(socket)
        socket.destroy()
        reject(refusal(proxy, url, statusCode))
      })
      .on('error', error => reject(unreachable(proxy, error)))
      .end()
  })
}

/** One request, directly or through a proxy. Follows no redirect. Throws `ProxyError`, and errors of Node. */
export async function httpRequest(url: URL, request: HttpRequest): Promise<IncomingMessage> {
  const { signal, proxy, lookup, via, ca = proxy?.ca, path = url.pathname + url.search } = request
  const { method = request.body === undefined ? 'GET' : 'POST', idleMs: timeout } = request
  const options = { method, path, headers: request.headers, signal, timeout }
  const trust = ca && { ca, allowPartialTrustChain: true }
  if (proxy === undefined)
    return await responseTo(
      requestFor(url)(url, { ...options, lookup, ...trust, ...(via ?? { agent: false }) }),
      request,
    )
  const named = { ...options, headers: { host: url.host, ...request.headers } }
  if (url.protocol === 'https:') {
    if (via !== undefined) return await responseTo(requestHttps(url, { ...named, ...via }), request)
    const socket = await tunnel(url, proxy, signal)
    const secure = connect({ socket, host: hostOf(url), servername: serverNameOf(url), ...trust })
    return await responseTo(requestHttps(url, { ...named, createConnection: () => forFirstRequest(secure) }), request)
  }
  const sent = toProxy(proxy, { ...named, path: url.origin + path, auth: urlToHttpOptions(url).auth })
  const response = await responseTo(sent, request).catch(error => Promise.reject(unreachable(proxy, error)))
  if (response.statusCode !== 407) return response
  response.destroy()
  throw refusal(proxy, url, response.statusCode)
}

/** Throws for a body of more than `maxBytes`. */
export async function readResponse(response: IncomingMessage, maxBytes: number): Promise<HttpResponse> {
  const body = await readUpTo(response, maxBytes)
  if (body.length > maxBytes) throw new Error('the response is too large')
  return { status: response.statusCode ?? 0, headers: response.headers, body }
}

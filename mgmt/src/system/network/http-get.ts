import { type ClientRequest, type IncomingMessage, request as requestHttp } from 'node:http'
import { type RequestOptions, request as requestHttps } from 'node:https'
import { isIP, type LookupFunction, type Socket } from 'node:net'
import { connect } from 'node:tls'
import { urlToHttpOptions } from 'node:url'
import { explainConnection } from './connection-error.ts'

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

interface Get {
  headers: Record<string, string>
  signal: AbortSignal
  proxy?: HttpProxy | undefined
  /** For direct connections; a proxy resolves the name itself. */
  lookup?: LookupFunction | undefined
}

interface Request extends Get {
  /** Makes it a POST request. */
  body?: string | undefined
  /** The CAs (PEM) to trust for the server, instead of the public ones or those of the proxy. */
  ca?: string[] | undefined
}

/** Without the brackets of an IPv6 address. */
export const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/g, '')
export const portOf = (url: URL): number => Number(url.port || (url.protocol === 'https:' ? 443 : 80))

const requestFor = ({ protocol }: URL) => (protocol === 'https:' ? requestHttps : requestHttp)
/** TLS sends no address as the name of a server. */
const serverNameOf = (url: URL): string => (isIP(hostOf(url)) === 0 ? hostOf(url) : '')

const responseTo = (request: ClientRequest, body: string | undefined) =>
  new Promise<IncomingMessage>((resolve, reject) => request.once('response', resolve).on('error', reject).end(body))

export function toProxy({ url, authorization, ca }: HttpProxy, options: RequestOptions): ClientRequest {
  const headers = { ...options.headers, ...(authorization && { 'proxy-authorization': authorization }) }
  // Node would check the proxy's certificate against the Host header, which names the server behind it.
  const tls = { servername: serverNameOf(url), ...(ca && { ca, allowPartialTrustChain: true }) }
  return requestFor(url)(url, { ...options, ...tls, headers, agent: false })
}

export function unreachable({ url }: HttpProxy, error: unknown): ProxyError {
  const { message } = explainConnection(error, { server: hostOf(url), port: portOf(url) })
  return new ProxyError(`The proxy cannot be used. ${message}`, undefined, error)
}

export function refusal({ url, authorization }: HttpProxy, target: URL, status = 0): ProxyError {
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

/** One request on a connection of its own, directly or through a proxy. Throws `ProxyError`, and errors of Node. */
export async function httpRequest(url: URL, request: Request): Promise<IncomingMessage> {
  const { headers, signal, proxy, lookup, body, ca = proxy?.ca } = request
  const method = body === undefined ? 'GET' : 'POST'
  const trust = ca && { ca, allowPartialTrustChain: true }
  if (proxy === undefined)
    return await responseTo(requestFor(url)(url, { method, headers, signal, lookup, agent: false, ...trust }), body)
  const named = { ...headers, host: url.host }
  if (url.protocol === 'https:') {
    const socket = await tunnel(url, proxy, signal)
    const secure = connect({ socket, host: hostOf(url), servername: serverNameOf(url), ...trust })
    return await responseTo(requestHttps(url, { method, headers: named, signal, createConnection: () => secure }), body)
  }
  const path = `${url.origin}${url.pathname}${url.search}`
  const { auth } = urlToHttpOptions(url)
  const response = await responseTo(toProxy(proxy, { method, path, auth, headers: named, signal }), body).catch(
    error => {
      throw unreachable(proxy, error)
    },
  )
  if (response.statusCode !== 407) return response
  response.destroy()
  throw refusal(proxy, url, response.statusCode)
}

export const httpGet: (url: URL, request: Get) => Promise<IncomingMessage> = httpRequest

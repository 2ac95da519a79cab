import type { IncomingMessage } from 'node:http'
import type { LookupFunction } from 'node:net'
import { explainConnection } from '../../system/network/connection-error.ts'
import { hostOf, httpRequest, ProxyError, portOf } from '../../system/network/http-client.ts'
import { ApiError } from '../api/errors.ts'
import type { ProxyPort } from './proxy.port.ts'

const HEADERS_MS = 30_000
const MAX_REDIRECTS = 10

/** Statuses after which the same request may work later. */
export const TEMPORARY_STATUSES = [408, 425, 429, 500, 502, 503, 504]

export interface WebGet {
  proxies: ProxyPort
  signal: AbortSignal
  headers?: Record<string, string>
  /** Called before each connection. Throws for a server that is not allowed, or returns how to resolve its name. */
  lookupFor?: (host: string, isProxied: boolean) => Promise<LookupFunction | undefined>
  /** Allows a redirect from HTTPS to HTTP, for files that are signed. */
  mayDowngrade?: boolean
}

export interface WebResponse {
  response: IncomingMessage
  /** For plain HTTP, an error status of the proxy cannot be told from one of the server. */
  sender: 'The server' | 'The server or the proxy'
}

const refused = (message: string, cause?: unknown) => new ApiError('invalid_request', message, { cause })

function explained(error: unknown, url: URL): ApiError {
  if (error instanceof ApiError) return error
  if (!(error instanceof ProxyError)) {
    const { message } = explainConnection(error, { server: hostOf(url), port: portOf(url) })
    return new ApiError('unavailable', message, { cause: error })
  }
  const isTemporary = error.status === undefined || TEMPORARY_STATUSES.includes(error.status)
  const message = `${error.message} Check Settings → Downloads.`
  return new ApiError(isTemporary ? 'unavailable' : 'invalid_request', message, { cause: error })
}

/** A single request. Every connection is new, so that each is made to an address that was checked for it. */
async function ask(url: URL, { proxies, signal, headers, lookupFor }: WebGet): Promise<WebResponse> {
  const proxy = await proxies.proxyFor(url)
  const lookup = await lookupFor?.(hostOf(url), proxy !== undefined)
  const late = new AbortController()
  const timer = setTimeout(() => late.abort(), HEADERS_MS)
  try {
    const response = await httpRequest(url, {
      headers: { 'user-agent': 'LimiQuantix', 'accept-encoding': 'identity', ...headers },
      signal: AbortSignal.any([signal, late.signal]),
      proxy,
      lookup,
    })
    return { response, sender: proxy && url.protocol === 'http:' ? 'The server or the proxy' : 'The server' }
  } catch (error) {
    signal.throwIfAborted()
    if (!late.signal.aborted) throw explained(error, url)
    const way = proxy === undefined ? '' : ` through the proxy ${proxy.url.host}`
    throw new ApiError('unavailable', `${hostOf(url)} is not responding${way}.`, { cause: error })
  } finally {
    clearTimeout(timer)
  }
}

/**
 * Requests a URL and follows its redirects, each with the same checks. Throws `unavailable` for errors that may be
 * temporary, and `invalid_request` for others.
 */
export async function webGet(address: string, options: WebGet): Promise<WebResponse> {
  let url = new URL(address)
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const found = await ask(url, options)
    const { headers, statusCode = 0 } = found.response
    if (![301, 302, 303, 307, 308].includes(statusCode) || headers.location === undefined) return found
    found.response.destroy()
    if (!URL.canParse(headers.location, url)) throw refused(`${url.host} redirects to an invalid URL.`)
    const next = new URL(headers.location, url)
    if (!/^https?:$/.test(next.protocol))
      throw refused(`${url.host} redirects to an unsupported protocol (${next.protocol}). Use another URL.`)
    if (url.protocol === 'https:' && next.protocol === 'http:' && options.mayDowngrade !== true)
      throw refused(`${url.host} redirects to an unencrypted URL on ${next.host}. Use another URL.`)
    url = next
  }
  throw refused(`${url.host} redirects in a loop.`)
}

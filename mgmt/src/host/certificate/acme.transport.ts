import type { IncomingHttpHeaders } from 'node:http'
import { ApiError } from '../../core/api/errors.ts'
import { httpsCall } from '../../core/web/https-call.ts'
import type { ProxyPort } from '../../core/web/proxy.port.ts'

const RESPONSE_MS = 30_000

export interface AcmeResponse {
  status: number
  headers: IncomingHttpHeaders
  text: string
}

export type Transport = (method: 'GET' | 'HEAD' | 'POST', url: string, body?: string) => Promise<AcmeResponse>

/** Requests to an ACME server. Rejects with `unavailable`. */
export function createTransport(ca: string | null, proxies: ProxyPort, signal: AbortSignal): Transport {
  return async (method, url, body) => {
    const headers = {
      'user-agent': 'LimiQuantix',
      accept: 'application/json, application/pem-certificate-chain',
      ...(body === undefined ? {} : { 'content-type': 'application/jose+json' }),
    }
    const call = { method, headers, body, ca, proxies, signal, timeoutMs: RESPONSE_MS }
    const response = await httpsCall(url, call).catch(({ message, cause }: Error) => {
      signal.throwIfAborted()
      const text = `The CA cannot be reached at ${url}: ${message} Check the URL, and the DNS servers and the network connection of this host.`
      throw new ApiError('unavailable', text, { cause })
    })
    return { status: response.status, headers: response.headers, text: response.body.toString() }
  }
}

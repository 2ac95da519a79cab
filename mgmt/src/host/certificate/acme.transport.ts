import type { IncomingHttpHeaders } from 'node:http'
import { request } from 'node:https'
import { ApiError } from '../../core/api/errors.ts'
import { trusting } from '../../core/lib/certificates.ts'
import { explainConnection } from '../../system/network/connection-error.ts'

const RESPONSE_MS = 30_000
const MAX_BYTES = 1024 * 1024

export interface AcmeResponse {
  status: number
  headers: IncomingHttpHeaders
  text: string
}

export type Transport = (method: 'GET' | 'HEAD' | 'POST', url: string, body?: string) => Promise<AcmeResponse>

function unreachable(url: string, reason: string, cause?: unknown): ApiError {
  const text = `The CA cannot be reached at ${url}: ${reason} Check the URL, and the DNS servers and the network connection of this host.`
  return new ApiError('unavailable', text, { cause })
}

/** Requests to an ACME server: only HTTPS, no redirects, responses of limited size. Rejects with `unavailable`. */
export function createTransport(ca: string | null, signal: AbortSignal): Transport {
  const trust = trusting(ca)
  return async (method, url, body) => {
    const { protocol, hostname, port } = new URL(url)
    if (protocol !== 'https:') throw unreachable(url, 'The CA returned a URL that does not use HTTPS.')
    const headers = {
      'user-agent': 'LimiQuantix',
      accept: 'application/json, application/pem-certificate-chain',
      ...(body === undefined ? {} : { 'content-type': 'application/jose+json' }),
    }
    const limit = AbortSignal.any([signal, AbortSignal.timeout(RESPONSE_MS)])
    try {
      return await new Promise<AcmeResponse>((resolve, reject) => {
        const sent = request(url, { method, headers, signal: limit, minVersion: 'TLSv1.2', ...trust }, response => {
          let text = ''
          response.setEncoding('utf8')
          response.on('data', chunk => {
            text += chunk
            if (text.length > MAX_BYTES) response.destroy(new Error('the response is too long.'))
          })
          response.on('error', reject)
          response.on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, text }))
        })
        sent.on('error', reject)
        sent.end(body)
      })
    } catch (error) {
      signal.throwIfAborted()
      if (limit.aborted) throw unreachable(url, `No response within ${RESPONSE_MS / 1000} s.`, error)
      throw unreachable(url, explainConnection(error, { server: hostname, port: Number(port || 443) }).message, error)
    }
  }
}

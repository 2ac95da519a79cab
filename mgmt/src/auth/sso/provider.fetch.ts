import type { IncomingHttpHeaders } from 'node:http'
import { request } from 'node:https'
import { ApiError } from '../../core/api/errors.ts'
import { trusting } from '../../core/lib/certificates.ts'
import { explainConnection, isCertificateError, isUntrusted } from '../../system/network/connection-error.ts'

const MAX_BYTES = 1024 * 1024
const RESPONSE_MS = 15_000

interface Options {
  method: string
  headers: Record<string, string>
  body?: unknown
}

const headersOf = (headers: IncomingHttpHeaders): [string, string][] =>
  Object.entries(headers).flatMap(([name, value]) => [value ?? []].flat().map((one): [string, string] => [name, one]))

function unreachable(url: string, reason: string, cause: unknown): ApiError {
  const text = `The provider cannot be reached at ${url}: ${reason} Check the address, and the DNS servers and the network connection of this host.`
  return new ApiError('unavailable', text, { cause })
}

/** `fetch` that trusts the CAs of the settings: only HTTPS, no redirects, and responses of limited size. */
export function createFetch(ca: string | null, settings = 'Settings → Single sign-on') {
  const trust = trusting(ca)
  return async (url: string, { method, headers, body }: Options): Promise<Response> => {
    const { hostname, port } = new URL(url)
    const signal = AbortSignal.timeout(RESPONSE_MS)
    try {
      return await new Promise<Response>((resolve, reject) => {
        const sent = request(url, { method, headers, signal, minVersion: 'TLSv1.2', ...trust }, response => {
          const chunks: Buffer[] = []
          let length = 0
          response.on('data', (chunk: Buffer) => {
            chunks.push(chunk)
            length += chunk.length
            if (length > MAX_BYTES) response.destroy(new Error('the response is too long.'))
          })
          response.on('error', reject)
          response.on('end', () => {
            const status = response.statusCode ?? 502
            const content = length === 0 ? null : Buffer.concat(chunks)
            resolve(new Response(content, { status, headers: headersOf(response.headers) }))
          })
        })
        sent.on('error', reject)
        sent.end(body === undefined || body === null ? undefined : String(body))
      })
    } catch (error) {
      if (signal.aborted) throw unreachable(url, `No response within ${RESPONSE_MS / 1000} s.`, error)
      const { message } = explainConnection(error, { server: hostname, port: Number(port || 443) })
      if (!isCertificateError(error)) throw unreachable(url, message, error)
      const text = !isUntrusted(error)
        ? message
        : ca === null
          ? `The certificate of ${hostname} was not issued by a public CA. Enter the certificate of its CA in ${settings}.`
          : `${message} Enter the certificate of the CA that issued it, or none for a public CA.`
      throw new ApiError('unavailable', text, { cause: error })
    }
  }
}

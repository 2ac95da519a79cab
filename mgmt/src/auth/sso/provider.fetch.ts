import type { IncomingHttpHeaders } from 'node:http'
import { ApiError } from '../../core/api/errors.ts'
import { httpsCall } from '../../core/web/https-call.ts'
import type { ProxyPort } from '../../core/web/proxy.port.ts'
import { isCertificateError, isUntrusted } from '../../system/network/connection-error.ts'

const RESPONSE_MS = 15_000

interface Options {
  method: string
  headers: Record<string, string>
  body?: unknown
}

const headersOf = (headers: IncomingHttpHeaders): [string, string][] =>
  Object.entries(headers).flatMap(([name, value]) => [value ?? []].flat().map((one): [string, string] => [name, one]))

/** `fetch` that trusts the CAs of the settings. Rejects with `unavailable`. */
export function createFetch(ca: string | null, proxies: ProxyPort, settings = 'Settings → Single sign-on') {
  const explained = (url: string, { message, cause }: Error): string => {
    if (!isCertificateError(cause))
      return `The provider cannot be reached at ${url}: ${message} Check the address, and the DNS servers and the network connection of this host.`
    if (!isUntrusted(cause)) return message
    return ca === null
      ? `The certificate of ${new URL(url).hostname} was not issued by a public CA. Enter the certificate of its CA in ${settings}.`
      : `${message} Enter the certificate of the CA that issued it, or none for a public CA.`
  }
  return async (url: string, { method, headers, body }: Options): Promise<Response> => {
    const call = { method, headers, body: body?.toString(), ca, proxies, timeoutMs: RESPONSE_MS }
    const response = await httpsCall(url, call).catch((error: Error) => {
      throw new ApiError('unavailable', explained(url, error), { cause: error.cause ?? error })
    })
    const content = response.body.length === 0 ? null : new Uint8Array(response.body)
    return new Response(content, { status: response.status, headers: headersOf(response.headers) })
  }
}

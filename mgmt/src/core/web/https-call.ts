import { explainConnection } from '../../system/network/connection-error.ts'
import {
  type HttpRequest,
  type HttpResponse,
  hostOf,
  httpRequest,
  ProxyError,
  portOf,
  readResponse,
} from '../../system/network/http-client.ts'
import { trusting } from '../lib/certificates.ts'
import type { ProxyPort } from './proxy.port.ts'

const MAX_BYTES = 1024 * 1024

interface Call extends Pick<HttpRequest, 'method' | 'headers' | 'body'> {
  proxies: ProxyPort
  /** PEM; trusted instead of the public CAs. */
  ca: string | null
  timeoutMs: number
  signal?: AbortSignal
}

/**
 * A request to a CA or an identity provider: only HTTPS, no redirects, and a response of limited size. Throws a readable
 * reason, whose `cause` is the error of Node.
 */
export async function httpsCall(
  address: string,
  { proxies, ca, timeoutMs, signal, ...request }: Call,
): Promise<HttpResponse> {
  const url = new URL(address)
  if (url.protocol !== 'https:') throw new Error('The URL does not use HTTPS.')
  const proxy = await proxies.proxyFor(url)
  const late = AbortSignal.timeout(timeoutMs)
  try {
    const limit = signal ? AbortSignal.any([signal, late]) : late
    return await readResponse(
      await httpRequest(url, { ...request, proxy, ca: trusting(ca).ca, signal: limit }),
      MAX_BYTES,
    )
  } catch (cause) {
    const { message } =
      cause instanceof ProxyError ? cause : explainConnection(cause, { server: hostOf(url), port: portOf(url) })
    const reason = late.aborted ? `No response within ${timeoutMs / 1000} s.` : message
    const advice = ` To connect without the proxy, add ${hostOf(url)} to its exceptions in Settings → Downloads.`
    throw new Error(proxy === undefined ? reason : reason + advice, { cause })
  }
}

import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request as requestHttp,
} from 'node:http'
import { request as requestHttps } from 'node:https'
import { pipeline } from 'node:stream/promises'

export interface HttpRequest {
  method: string
  path: string
  headers: OutgoingHttpHeaders
  body: AsyncIterable<Buffer>
  /** PEM; trusted instead of the public CAs. */
  ca: string | undefined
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

/** One request on a connection that is kept for the next. Follows no redirect. */
export async function httpExchange(origin: URL, options: HttpRequest): Promise<HttpResponse> {
  const { body, ca, idleMs, maxResponseBytes, ...rest } = options
  const send = origin.protocol === 'https:' ? requestHttps : requestHttp
  const request = send(origin, { ...rest, timeout: idleMs, ...(ca && { ca, allowPartialTrustChain: true }) })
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

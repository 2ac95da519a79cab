import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import { Http2ServerRequest } from 'node:http2'
import { pipeline } from 'node:stream/promises'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { ACCESS_CHECK_MS } from '../../core/api/access.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import type { Caller } from './caller.ts'
import type { PeerClient, PeerRequest } from './client.ts'
import { REVISION_HEADER, type Revisions } from './revisions.ts'

/** Largest response that is held in memory. */
const SMALL = 64 * 1024

export interface Exchange {
  readonly request: FastifyRequest
  readonly reply: FastifyReply
}

/** Hop-by-hop headers, and the user's credentials. */
const NOT_FORWARDED = new Set([
  ...['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'transfer-encoding', 'upgrade', 'expect'],
  REVISION_HEADER,
  ...['host', 'authorization', 'cookie', 'x-csrf-token', 'origin'],
])

/** The headers to forward; HTTP/2 has its own ones, which begin with a colon. */
export function headersToForward(headers: IncomingHttpHeaders): OutgoingHttpHeaders {
  return Object.fromEntries(
    Object.entries(headers).filter(([name]) => !name.startsWith(':') && !NOT_FORWARDED.has(name)),
  )
}

export function callerOf(request: FastifyRequest, because?: string): Caller {
  const { principal, clientAddress: address, id: requestId } = request
  if (principal === undefined) throw new Error(`${request.url} cannot be forwarded without a user`)
  const { id, name, role, via } = principal
  return { id, name, role, via, address, requestId, ...(because === undefined ? {} : { because }) }
}

/**
 * Ends a body that was not read completely together with the response: HTTP/1 skips the rest, but an HTTP/2 stream
 * would wait for it forever.
 */
function endBodyWith({ raw: response }: FastifyReply, { raw }: FastifyRequest): void {
  const body: unknown = raw
  if (body instanceof Http2ServerRequest) {
    const { stream } = body
    stream.once('finish', () => stream.destroy())
  } else {
    response.once('finish', () => void (raw.readableEnded || raw.unpipe().resume()))
  }
}

/** A small response is sent at once, which takes much less time than a stream. Each character of the text is a byte. */
const gather = (response: IncomingMessage): Promise<string> =>
  new Promise((resolve, reject) => {
    let text = ''
    response
      .setEncoding('latin1')
      .on('data', piece => {
        text += piece
      })
      .once('end', () => resolve(text))
      .once('error', reject)
  })

/**
 * Forwards a request to a member, and streams its response. Errors before that are left to the caller, because nothing
 * was sent yet.
 */
export async function forwardRequest(
  peers: Pick<PeerClient, 'request'>,
  hostId: string,
  { request, reply }: Exchange,
  options: Pick<PeerRequest, 'body' | 'freshConnection'> & { revisions: Revisions; because?: string | undefined },
): Promise<void> {
  const { method, url: path, raw } = request
  const hasBody = method !== 'GET' && method !== 'HEAD'
  const revision = await options.revisions.header()
  const left = new AbortController()
  let isSent = false
  reply.raw.once('finish', () => {
    isSent = true
  })
  reply.raw.once('close', () => {
    if (!isSent) left.abort()
  })
  if (hasBody) endBodyWith(reply, request)
  const body = options.body ?? (hasBody ? raw : undefined)
  const response: IncomingMessage = await peers.request(hostId, {
    method,
    path,
    headers: { ...headersToForward(request.headers), ...revision },
    signal: left.signal,
    ...(options.freshConnection && { freshConnection: true }),
    ...(body === undefined ? {} : { body }),
    caller: callerOf(request, options.because),
  })
  const head = [response.statusCode ?? 502, headersToForward(response.headers)] as const
  if (Number(response.headers['content-length'] ?? Number.NaN) <= SMALL) {
    const [whole] = await Promise.all([gather(response), options.revisions.catchUp(response.headers)])
    reply.hijack()
    // Node sends text together with the headers, and a buffer after them.
    reply.raw.writeHead(...head).end(whole, 'latin1')
  } else {
    await options.revisions.catchUp(response.headers)
    reply.hijack()
    reply.raw.writeHead(...head)
    await stream(response, { request, reply })
  }
}

/** Streams a response until the session of the user ends. */
async function stream(response: IncomingMessage, { request, reply }: Exchange): Promise<void> {
  using _check = repeatEvery(ACCESS_CHECK_MS, () => request.stillAllowed() || response.destroy())
  try {
    await pipeline(response, reply.raw)
  } catch {
    // The status was already sent, so the client can only be shown that the response is incomplete.
    reply.raw.destroy()
  }
}

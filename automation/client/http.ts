import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { type Agent, request } from 'node:https'
import { pipeline, Readable } from 'node:stream'
import { ApiFailure, failure, failureOf } from './errors.ts'

export interface Exchange {
  method: string
  url: string
  headers: Record<string, string>
  /** JSON, unless it is a Buffer or a stream. */
  body: unknown
  signal: AbortSignal | undefined
  /** How long the host may be silent; 0 for ever. */
  silenceMs: number
}

export interface Reply<T> {
  status: number
  headers: IncomingHttpHeaders
  etag: string | undefined
  /** Parsed JSON, a Buffer for other content, undefined without content. */
  body: T
}

export const connectionLost = (error: unknown) =>
  failure('connection_lost', `The connection to the host was lost (${(error as Error).message}).`)

async function bytesOf(response: IncomingMessage): Promise<Buffer> {
  try {
    return Buffer.concat(await response.toArray())
  } catch (error) {
    throw connectionLost(error)
  }
}

export const refusalOf = async (response: IncomingMessage) =>
  failureOf(response.statusCode ?? 0, (await bytesOf(response)).toString())

/** One attempt. Resolves with a successful response whose body is still to be read. */
export async function send(
  agent: Agent,
  { method, url, body, signal, silenceMs, ...rest }: Exchange,
): Promise<IncomingMessage> {
  const isBytes = Buffer.isBuffer(body) || body instanceof Readable
  const payload = isBytes || body === undefined ? body : Buffer.from(JSON.stringify(body))
  const headers = {
    ...(payload && { 'content-type': isBytes ? 'application/octet-stream' : 'application/json' }),
    ...(Buffer.isBuffer(payload) && { 'content-length': String(payload.length) }),
    ...rest.headers,
  }
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const outgoing = request(url, { method, agent, headers, signal }, resolve)
    outgoing.setTimeout(silenceMs, () => outgoing.destroy(new Error(`no response for ${silenceMs / 1000} s`)))
    outgoing.on('error', error => reject(error instanceof ApiFailure ? error : connectionLost(error)))
    // Only with a connection, so that the stream can still go to another host.
    if (payload instanceof Readable) outgoing.once('socket', () => pipeline(payload, outgoing, () => {}))
    else outgoing.end(payload)
  })
  if ((response.statusCode ?? 0) >= 300) throw await refusalOf(response)
  return response
}

export async function read<T>(response: IncomingMessage): Promise<Reply<T>> {
  const { statusCode: status = 0, headers } = response
  const bytes = await bytesOf(response)
  const isJson = /^application\/json\b/.test(headers['content-type'] ?? '')
  try {
    const body = bytes.length === 0 ? undefined : isJson ? JSON.parse(bytes.toString()) : bytes
    return { status, headers, etag: headers.etag, body }
  } catch {
    throw failureOf(status, '')
  }
}

import { readFileSync } from 'node:fs'
import { type IncomingMessage, Agent as PlainAgent, request as plainRequest } from 'node:http'
import { Agent, request } from 'node:https'
import { text as readAll } from 'node:stream/consumers'
import { z } from 'zod'
import { linesOf } from '../lines.ts'

/** A member of etcd, as its clients reach it. */
export interface Endpoint {
  /** `https://192.0.2.7:2379`, or `http:` without TLS. */
  url: string
  /** The host that its certificate has to name. Addresses change, so they are not compared. */
  hostId: string
}

/** PEM files. They are read again after a failed connection, so certificates can be replaced. */
export interface TlsFiles {
  ca: string
  cert: string
  key: string
}

/**
 * - `refused`: etcd responded with an error, and did nothing.
 * - `unreachable`: the request was not sent.
 * - `undecided`: it was sent, and may have been carried out.
 */
export type Outcome = 'refused' | 'unreachable' | 'undecided'

export class EtcdError extends Error {
  readonly outcome: Outcome

  constructor(message: string, outcome: Outcome, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause })
    this.name = 'EtcdError'
    this.outcome = outcome
  }
}

export interface CallOptions {
  signal?: AbortSignal
  timeoutMs?: number
}

/** etcd's JSON interface (gRPC gateway): `kv/txn`, `watch`, `cluster/member/list` … */
export interface EtcdClient {
  /** One request, sent once. Rejects with `EtcdError`. */
  call<T>(endpoint: Endpoint, path: string, body: object, response: z.ZodType<T>, options?: CallOptions): Promise<T>
  /** The messages of a stream, until etcd or `signal` ends it. */
  stream<T>(
    endpoint: Endpoint,
    path: string,
    body: object,
    message: z.ZodType<T>,
    signal: AbortSignal,
  ): AsyncGenerator<T>
  /** In the text format of Prometheus. */
  metrics(endpoint: Endpoint): Promise<string>
  close(): void
}

const TIMEOUT_MS = 5_000
/** More than the largest request that members accept (`member.config.ts`), in base64. */
const MAX_MESSAGE = 64 * 1024 * 1024

/** gRPC codes of requests that may have been carried out: cancelled, deadline exceeded, unavailable. */
const UNDECIDED = [1, 4, 14]
/** A member that is stopping, or hands over its leadership, reports these with the code for unknown errors. */
const OF_RAFT = /^raft(: stopped| proposal dropped)/
const NOT_SENT = ['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ENOTFOUND', 'EAI_AGAIN']
const Failure = z.object({ code: z.number().optional(), grpc_code: z.number().optional(), message: z.string() })
/** In a stream, an error is a message of its own. */
const Message = z.object({ result: z.unknown(), error: Failure.optional() })

const errorOf = ({ code, grpc_code, message }: z.infer<typeof Failure>): EtcdError =>
  new EtcdError(message, UNDECIDED.includes(code ?? grpc_code ?? 0) || OF_RAFT.test(message) ? 'undecided' : 'refused')

export const toBase64 = (text: string): string => Buffer.from(text).toString('base64')
export const fromBase64 = (encoded: string): string => Buffer.from(encoded, 'base64').toString()

export function etcdClient(tls?: TlsFiles): EtcdClient {
  const agent = new Agent({ keepAlive: true })
  const plainAgent = new PlainAgent({ keepAlive: true })
  const read = () => tls && { ca: readFileSync(tls.ca), cert: readFileSync(tls.cert), key: readFileSync(tls.key) }
  let files: ReturnType<typeof read>

  const send = (
    endpoint: Endpoint,
    path: string,
    body: object | undefined,
    signal: AbortSignal,
  ): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const url = new URL(path, endpoint.url)
      const payload = Buffer.from(body ? JSON.stringify(body) : '')
      const options = { method: body ? 'POST' : 'GET', signal, headers: { 'content-length': payload.length } }
      files ??= read()
      const sent =
        url.protocol === 'http:'
          ? plainRequest(url, { ...options, agent: plainAgent }, resolve)
          : request(url, { ...options, agent, servername: endpoint.hostId, ...files }, resolve)
      sent.on('error', reject)
      sent.end(payload)
    })

  /** The error for a connection that failed before etcd had responded. */
  const broken = (endpoint: Endpoint, error: unknown): EtcdError => {
    if (error instanceof EtcdError) return error
    files = undefined
    const isSent = !(error instanceof Error && 'code' in error && NOT_SENT.includes(String(error.code)))
    return new EtcdError(`${endpoint.url} does not respond`, isSent ? 'undecided' : 'unreachable', error)
  }

  return {
    async call(endpoint, path, body, schema, { signal, timeoutMs = TIMEOUT_MS } = {}) {
      const timeout = AbortSignal.timeout(timeoutMs)
      try {
        const response = await send(
          endpoint,
          `/v3/${path}`,
          body,
          signal ? AbortSignal.any([signal, timeout]) : timeout,
        )
        const pieces: Buffer[] = []
        for await (const piece of response) pieces.push(piece)
        const content: unknown = JSON.parse(Buffer.concat(pieces).toString())
        if (response.statusCode !== 200) throw errorOf(Failure.parse(content))
        return schema.parse(content)
      } catch (error) {
        throw broken(endpoint, error)
      }
    },

    async *stream(endpoint, path, body, schema, signal) {
      try {
        const response = await send(endpoint, `/v3/${path}`, body, signal)
        for await (const line of linesOf(response, MAX_MESSAGE)) {
          const { result, error } = Message.parse(JSON.parse(line))
          if (error !== undefined) throw errorOf(error)
          yield schema.parse(result)
        }
      } catch (error) {
        throw broken(endpoint, error)
      }
    },

    metrics: endpoint =>
      send(endpoint, '/metrics', undefined, AbortSignal.timeout(TIMEOUT_MS))
        .then(readAll)
        .catch(error => Promise.reject(broken(endpoint, error))),

    close() {
      agent.destroy()
      plainAgent.destroy()
    },
  }
}

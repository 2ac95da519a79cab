import type { IncomingHttpHeaders } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { pin } from './tls.ts'

/** Only ends a request that hangs. Longer for emulated hosts (vitest.config.ts). */
const REQUEST_MS = Number(process.env.REQUEST_MS ?? 60_000)

export interface ApiResponse<T = unknown> {
  status: number
  headers: IncomingHttpHeaders
  /** Parsed JSON; undefined for other responses. */
  body: T
  bytes: Buffer
}

export interface CallOptions {
  headers?: Record<string, string>
  /** Sent as JSON unless it is a Buffer or string. */
  body?: unknown
  /** Timeout of the whole request in milliseconds. Default 60 seconds. */
  timeoutMs?: number
  /** Sends neither session nor token. */
  anonymous?: boolean
}

/** Thrown by `get`, `post` and the like when the status is not 2xx. */
export class CallError extends Error {
  readonly response: ApiResponse
  constructor(method: string, path: string, response: ApiResponse) {
    super(`${method} ${path}: ${response.status} ${response.bytes.toString('utf8').slice(0, 500)}`)
    this.response = response
  }
}

const encode = (body: unknown): Buffer | string | undefined =>
  body === undefined || typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body)

/**
 * An API client like a user's program: TLS with a pinned certificate, and a session cookie with CSRF token or an API
 * token. It uses no code of the service.
 */
export class ApiClient {
  readonly url: string
  readonly pinned: Awaited<ReturnType<typeof pin>>
  cookie: string | undefined
  csrf: string | undefined
  token: string | undefined

  private constructor(url: string, pinned: Awaited<ReturnType<typeof pin>>) {
    this.url = url
    this.pinned = pinned
  }

  static async connect(url: string, fingerprint?: string): Promise<ApiClient> {
    return new ApiClient(url.replace(/\/$/, ''), await pin(url, fingerprint))
  }

  /** A client for the same server with another API token, or without a session. */
  as(token?: string): ApiClient {
    const other = new ApiClient(this.url, this.pinned)
    other.token = token
    return other
  }

  /** Headers for clients that send their own requests (WebSocket). */
  credentials(): Record<string, string> {
    if (this.token !== undefined) return { authorization: `Bearer ${this.token}` }
    return this.cookie === undefined ? {} : { cookie: this.cookie }
  }

  /** Sends any request and resolves with any status. `path` is not normalised, so that tests can send invalid ones. */
  async call<T = unknown>(method: string, path: string, options: CallOptions = {}): Promise<ApiResponse<T>> {
    const payload = encode(options.body)
    const headers: Record<string, string | number> = { accept: 'application/json' }
    if (options.anonymous !== true) {
      Object.assign(headers, this.credentials())
      if (this.csrf !== undefined && method !== 'GET' && this.token === undefined) headers['x-csrf-token'] = this.csrf
    }
    if (payload !== undefined) {
      headers['content-type'] = Buffer.isBuffer(payload) ? 'application/octet-stream' : 'application/json'
      headers['content-length'] = Buffer.byteLength(payload)
    }
    const { hostname, port } = new URL(this.url)
    return await new Promise((resolve, reject) => {
      const request = httpsRequest(
        {
          host: hostname,
          port: port || 443,
          method,
          path,
          agent: this.pinned.agent,
          headers: { ...headers, ...options.headers },
          signal: AbortSignal.timeout(options.timeoutMs ?? REQUEST_MS),
        },
        response => {
          const chunks: Buffer[] = []
          response.on('data', (chunk: Buffer) => chunks.push(chunk))
          response.on('error', reject)
          response.on('end', () => {
            const bytes = Buffer.concat(chunks)
            const json = String(response.headers['content-type'] ?? '').includes('json') && bytes.length > 0
            // The caller knows the expected type and checks it.
            const body = (json ? JSON.parse(bytes.toString('utf8')) : undefined) as T
            resolve({ status: response.statusCode ?? 0, headers: response.headers, body, bytes })
          })
        },
      )
      request.on('error', reject)
      request.end(payload)
    })
  }

  async ok<T>(method: string, path: string, options: CallOptions): Promise<ApiResponse<T>> {
    const response = await this.call<T>(method, path, options)
    if (response.status < 200 || response.status > 299) throw new CallError(method, path, response)
    return response
  }

  async get<T>(path: string): Promise<T> {
    return (await this.ok<T>('GET', path, {})).body
  }

  async post<T>(path: string, body?: unknown): Promise<T> {
    return (await this.ok<T>('POST', path, { body: body ?? {} })).body
  }

  /** Sends PATCH, PUT or DELETE with the current ETag, which is read first. */
  async change<T>(method: 'PATCH' | 'PUT' | 'DELETE', path: string, body?: unknown): Promise<T> {
    const resource = path.split('?')[0] ?? path
    const read = await this.ok('GET', resource, {})
    const etag = read.headers.etag
    return (await this.ok<T>(method, path, { body, headers: etag === undefined ? {} : { 'if-match': etag } })).body
  }

  /** Logs in as the administrator and stores cookie and CSRF token. */
  async login(password: string): Promise<void> {
    const response = await this.ok<{ csrfToken: string }>('POST', '/api/v1/session', {
      body: { username: 'admin', password },
    })
    this.adopt(response)
  }

  /** Uses the session in a response to setup or login. */
  adopt(response: ApiResponse<{ csrfToken: string }>): void {
    const cookie = response.headers['set-cookie']?.find(line => line.startsWith('__Host-lqx='))
    this.cookie = cookie?.split(';')[0]
    this.csrf = response.body.csrfToken
  }
}

import { randomUUID } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { setTimeout as pause } from 'node:timers/promises'
import type { ApiInfo, Task } from '../../mgmt/api-types.ts'
import { ApiFailure, failure, hasCode } from './errors.ts'
import { type Reply, read, send } from './http.ts'
import { type Losses, lossesOf } from './losses.ts'
import { nextAttempt, pauseMs } from './retry.ts'
import type { Settings } from './settings.ts'
import { VerifyingAgent } from './tls.ts'

export interface RequestOptions {
  query?: Record<string, unknown> | undefined
  body?: unknown
  /** Sent as `If-Match`. */
  etag?: string | undefined
  /** With names in lower case. */
  headers?: Record<string, string>
  signal?: AbortSignal | undefined
  /** Never repeats a request that may have arrived. Required for a POST that does not accept `Idempotency-Key`. */
  once?: boolean
  silenceMs?: number
  /** The kinds of loss, separated by commas, or the ticket of a refusal. */
  acceptLoss?: string | undefined
}

export interface WaitOptions {
  signal?: AbortSignal | undefined
  onProgress?: ((task: Task) => void) | undefined
}

export interface ClientOptions {
  /** How long a request is repeated after its first failure. */
  retryMs?: number
  onRetry?: (error: ApiFailure) => void
  onResponse?: (response: IncomingMessage) => void
  /** What every request accepts, unless it has its own `acceptLoss`. */
  acceptLoss?: string | undefined
  /** Decides whether a request is repeated, and accepts the losses for which it was refused. */
  onLoss?: ((refused: Losses) => Promise<boolean>) | undefined
}

const MAX_LOCK_WAITS = 100

/** `path` may begin with `/api/v1`, and may have a query. */
function targetOf(base: string, path: string, query: RequestOptions['query'] = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    [value ?? []].flat().map(item => `${encodeURIComponent(name)}=${encodeURIComponent(String(item))}`),
  )
  const target = path.startsWith(`${base}/`) ? path : `${base}/${path.replace(/^\/?(api\/v1\b\/?)?/, '')}`
  return pairs.length === 0 ? target : `${target}${path.includes('?') ? '&' : '?'}${pairs.join('&')}`
}

/** The API of one host or cluster. Methods throw `ApiFailure`, or the reason of their signal. */
export class Client {
  readonly agent: VerifyingAgent
  private readonly settings: Settings
  private readonly options: ClientOptions
  private current = 0
  private hasConnected = false
  private hasDryRuns = false

  constructor(settings: Settings, options: ClientOptions = {}) {
    this.settings = settings
    this.options = options
    this.agent = new VerifyingAgent(settings)
  }

  /** The host that gets the next request. */
  get origin(): string {
    return this.settings.origins[this.current] ?? ''
  }

  /** Where the hosts serve the API. */
  get base(): string {
    const { site } = this.settings
    return site === undefined ? '/api/v1' : `/api/v1/sites/${site}/api`
  }

  get credentials(): Record<string, string> {
    return this.settings.token ? { authorization: `Bearer ${this.settings.token}` } : {}
  }

  /** A host without dry runs ignores the parameter, and would make the change. */
  private async requireDryRuns(): Promise<void> {
    this.hasDryRuns ||= (await this.get<Partial<ApiInfo>>('/')).features?.includes('dry-run') === true
    if (!this.hasDryRuns) throw failure('invalid_settings', 'This host does not support dry runs. Update it first.')
  }

  private async persist<T>(
    method: string,
    path: string,
    options: RequestOptions,
    take: (response: IncomingMessage) => T | Promise<T>,
  ): Promise<T> {
    const { body, signal, etag, once = false, silenceMs = 90_000 } = options
    const { origins } = this.settings
    const acceptLoss = method === 'GET' ? undefined : options.acceptLoss || this.options.acceptLoss || undefined
    const target = targetOf(this.base, path, { ...options.query, acceptLoss })
    if (/[?&]dryRun=true\b/.test(target)) await this.requireDryRuns()
    const headers = {
      ...this.credentials,
      ...(method === 'POST' && !once && { 'idempotency-key': randomUUID() }),
      ...(etag && { 'if-match': etag }),
      ...options.headers,
    }
    let [host, lost, lockWaits] = [this.current, false, 0]
    let deadline: number | undefined
    for (let failures = 1; ; failures++) {
      try {
        const response = await send(this.agent, {
          method,
          url: origins[host] + target,
          headers,
          body,
          signal,
          silenceMs,
        })
        this.current = host
        this.hasConnected = true
        this.options.onResponse?.(response)
        return await take(response)
      } catch (error) {
        signal?.throwIfAborted()
        if (!(error instanceof ApiFailure)) throw error
        const refused = body instanceof Readable ? undefined : lossesOf(error)
        if (refused && (await this.options.onLoss?.(refused)))
          return await this.persist(
            method,
            path,
            { ...options, acceptLoss: [acceptLoss, refused.ticket].filter(Boolean).join() },
            take,
          )
        this.hasConnected ||= error.code !== 'unreachable'
        lost ||= error.code === 'connection_lost'
        error.afterLostResponse = lost && method !== 'GET'
        deadline ??= Date.now() + (this.options.retryMs ?? 60_000)
        const next = nextAttempt(error, { method, once, lost })
        const isConsumed = body instanceof Readable && error.code !== 'unreachable'
        // Addresses that have never worked are probably wrong: that is reported at once.
        const isOver = failures >= origins.length && (!this.hasConnected || Date.now() >= deadline)
        if (next === undefined || isConsumed || isOver) throw error
        this.options.onRetry?.(error)
        if (next === 'next host') host = (host + 1) % origins.length
        if (error.code === 'locked' && typeof error.details.taskId === 'string' && lockWaits++ < MAX_LOCK_WAITS) {
          await this.taskEnd(error.details.taskId, { signal })
          deadline = undefined
        } else await pause(pauseMs(failures), undefined, { signal })
      }
    }
  }

  /** Repeats the request while that is safe, and waits for a task that has locked the resource. */
  async request<T = unknown>(method: string, path: string, options: RequestOptions = {}): Promise<Reply<T>> {
    try {
      return await this.persist(method, path, options, read<T>)
    } catch (error) {
      if (method !== 'DELETE' || !hasCode(error, 'not_found') || !error.afterLostResponse) throw error
      return { status: 204, headers: {}, etag: undefined, body: undefined as T }
    }
  }

  /** For downloads and event streams. */
  stream(method: string, path: string, options: RequestOptions = {}): Promise<IncomingMessage> {
    return this.persist(method, path, options, response => response)
  }

  async get<T = unknown>(path: string, options: RequestOptions = {}): Promise<T> {
    return (await this.request<T>('GET', path, options)).body
  }

  /** The items of all pages, or the first `max`. `query.limit` is the size of a page. */
  async list<T = unknown>(path: string, options: RequestOptions & { max?: number } = {}): Promise<T[]> {
    const { max = Number.POSITIVE_INFINITY } = options
    const items: T[] = []
    let pageToken: string | undefined
    do {
      const query = { ...options.query, pageToken }
      const page: { items: T[]; nextPage?: string } = await this.get(path, { ...options, query })
      items.push(...page.items)
      pageToken = page.nextPage
    } while (pageToken && items.length < max)
    return items.slice(0, max)
  }

  /** Waits until a task has ended, with any status. */
  async taskEnd(id: string, { signal, onProgress }: WaitOptions = {}): Promise<Task> {
    for (;;) {
      const query = { wait: onProgress ? 1 : 20 }
      const task = await this.get<Task>(`/tasks/${encodeURIComponent(id)}`, { query, signal, silenceMs: 40_000 })
      onProgress?.(task)
      if (task.endedAt !== null) return task
    }
  }

  /** Waits until a task has succeeded. The error of any other has `details.taskId`. */
  async taskDone(id: string, options: WaitOptions = {}): Promise<Task> {
    const task = await this.taskEnd(id, options)
    if (task.status === 'succeeded') return task
    const problem = task.error ?? { code: task.status, message: `The task "${task.title}" was ${task.status}.` }
    throw new ApiFailure(0, { ...problem, details: { taskId: id } })
  }

  /** Sends a request, waits for its task if it starts one, and returns the body of the response. */
  async change<T = unknown>(method: string, path: string, options: RequestOptions & WaitOptions = {}): Promise<T> {
    const { status, body } = await this.request<T & { taskId?: string }>(method, path, options)
    if (status === 202 && body?.taskId) await this.taskDone(body.taskId, options)
    return body
  }

  /** Closes all connections. The next request opens a new one. */
  close(): void {
    this.agent.destroy()
  }
}

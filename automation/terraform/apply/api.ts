import { stat } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import type { Change, Task, Upload } from '../../../mgmt/api-types.ts'
import { Client, type RequestOptions } from '../../client/client.ts'
import { ApiFailure, hasCode } from '../../client/errors.ts'
import type { Reply } from '../../client/http.ts'
import { type Access, type Settings, settingsOf } from '../../client/settings.ts'
import { sendFile } from '../../client/upload.ts'
import type { Values } from '../../resources/model.ts'

const POLL_MS = 300
/** How long a task may take to end after the user has interrupted the run. */
const GRACE_MS = 30_000
const MAX_CONFLICTS = 5

interface Connection {
  client: Client
  settings: Settings
  stop: AbortSignal
  timeoutMs: number
  /** The kinds of loss that the requests of the operation accept. */
  accepted: string[]
}

export const mayHaveArrived = (error: unknown): boolean =>
  error instanceof ApiFailure && (error.afterLostResponse || error.code === 'unavailable')

/**
 * The API during one operation. An interruption or the timeout ends its waits but never a request, whose response may
 * name a new resource.
 */
export class Api {
  private readonly connection: Connection
  private readonly client: Client
  private readonly deadline: number

  constructor(connection: Connection) {
    this.connection = connection
    this.client = connection.client
    this.deadline = Date.now() + connection.timeoutMs
  }

  private get reasonToEnd(): string | undefined {
    if (this.connection.stop.aborted) return 'The run was interrupted'
    return Date.now() > this.deadline ? 'timeout_minutes has passed' : undefined
  }

  /** The same operation, whose requests also accept these kinds of loss. */
  accepting(...kinds: string[]): Api {
    const timeoutMs = this.deadline - Date.now()
    return new Api({ ...this.connection, timeoutMs, accepted: [...this.connection.accepted, ...kinds] })
  }

  private send(method: string, path: string, options: RequestOptions): Promise<Reply<unknown>> {
    return this.client.request(method, path, { ...options, acceptLoss: this.connection.accepted.join() })
  }

  async pause(waitingFor: string): Promise<void> {
    if (this.reasonToEnd) throw new Error(`${this.reasonToEnd} while waiting for ${waitingFor}.`)
    await delay(POLL_MS)
  }

  find(path: string): Promise<Values | undefined> {
    return this.client
      .get<Values>(path)
      .catch(error => (hasCode(error, 'not_found') ? undefined : Promise.reject(error)))
  }

  list(path: string, exactName?: string): Promise<Values[]> {
    return this.client.list<Values>(path, { query: { limit: 500, exactName } })
  }

  /** Is not repeated if it may have arrived. */
  post(path: string, body: Values, idempotencyKey: string): Promise<Reply<unknown>> {
    return this.send('POST', path, { body, once: true, headers: { 'idempotency-key': idempotencyKey } })
  }

  /** Waits for a task. One of our own is cancelled when the operation has to end. */
  async ended(id: string, isOwn = false): Promise<Task> {
    let graceEnds: number | undefined
    for (;;) {
      const task = await this.client.get<Task>(`/tasks/${id}?wait=2`)
      if (task.endedAt !== null) return task
      if (this.reasonToEnd && graceEnds === undefined) {
        graceEnds = Date.now() + GRACE_MS
        // It may have just ended.
        if (isOwn && task.cancellable) await this.client.request('POST', `/tasks/${id}/actions/cancel`).catch(() => {})
      }
      if (Date.now() > (graceEnds ?? Infinity))
        throw new Error(`${this.reasonToEnd}. "${task.title}" continues on the host.`)
    }
  }

  /** Only a new connection proves that the host can still be reached. */
  private async confirm({ id, title }: Change): Promise<void> {
    for (;;) {
      const { status, reason } = await this.client.get<Change>(`/changes/${id}`)
      if (status === 'confirmed') return
      if (status === 'reverted') throw new Error(`"${title}" was reverted: ${reason}`)
      await this.pause(`"${title}", which the host will revert`)
      if (status !== 'waiting') continue
      const fresh = new Client(this.connection.settings)
      try {
        await fresh.request('POST', `/changes/${id}/actions/confirm`, { once: true })
      } catch (error) {
        if (!mayHaveArrived(error) && !hasCode(error, 'new_connection_required', 'unreachable', 'illegal_state'))
          throw error
      } finally {
        fresh.close()
      }
    }
  }

  /** Waits for the task that a request has started, or confirms its pending change. */
  async finish({ headers, body }: Reply<unknown>): Promise<void> {
    const [, kind, id = ''] = /\/(tasks|changes)\/([^/]+)$/.exec(headers.location ?? '') ?? []
    if (kind === 'changes') await this.confirm(body as Change)
    if (kind !== 'tasks') return
    const { status, title, error } = await this.ended(id, true)
    if (status !== 'succeeded') throw new Error(`${title}: ${this.reasonToEnd ?? error?.message ?? status}`)
  }

  async run(method: string, path: string, body?: Values): Promise<void> {
    await this.finish(await this.send(method, path, { body }))
  }

  /** Like `run`, with the current ETag. */
  async change(method: string, path: string, body?: Values, query = ''): Promise<void> {
    for (let conflicts = 0; ; conflicts++) {
      try {
        const { etag } = await this.client.request('GET', path)
        return await this.finish(await this.send(method, path + query, { body, etag }))
      } catch (error) {
        if (method === 'DELETE' && hasCode(error, 'not_found')) return
        if (!hasCode(error, 'etag_mismatch') || conflicts === MAX_CONFLICTS) throw error
      }
    }
  }

  /** Returns the response that starts the creation of the image. */
  async upload(file: string, image: Values): Promise<Reply<unknown>> {
    const body = { ...image, sizeBytes: (await stat(file)).size }
    const upload = await this.client.change<Upload>('POST', '/uploads', { body })
    try {
      await sendFile(this.client, upload, file, { signal: this.connection.stop })
      return await this.client.request('POST', `/uploads/${upload.id}/actions/complete`)
    } catch (error) {
      await this.client.request('DELETE', `/uploads/${upload.id}`).catch(() => {})
      throw error
    }
  }
}

/** Checks the settings of the provider, and returns a function that begins an operation. */
export async function connect(config: Values, stop: AbortSignal): Promise<(accepted?: string[]) => Api> {
  const settings = settingsOf(config as Access)
  if (!settings.token) throw new Error('Set LQX_TOKEN or the argument token. Create one under Account, API tokens.')
  const client = new Client(settings)
  // A wrong address or certificate is reported once, and not for each resource.
  await client.get('/')
  const timeoutMs = Number(config.timeoutMinutes ?? 60) * 60_000
  return (accepted = []) => new Api({ client, settings, stop, timeoutMs, accepted })
}

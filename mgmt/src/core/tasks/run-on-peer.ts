import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { ErrorBody } from '../api/error-body.ts'
import { ApiError, type ErrorCode } from '../api/errors.ts'
import type { MemberPort } from '../api/peers.ts'
import { parseStored } from '../lib/parse-stored.ts'
import { Task } from './task.schema.ts'
import type { TaskContext } from './task-engine.ts'

const POLL_MS = 1_000
/** A host that is busy may not respond for a while. */
const SILENT_MS = 90_000

const Refusal = z.object({ code: z.string(), message: z.string(), requestId: z.string() })
const Accepted = z.object({ taskId: z.string() })

/** A newer version may add fields. */
const parseTask = (body: unknown) => parseStored(Task, body)

export interface PeerRequest {
  method?: string
  path: string
  headers?: Record<string, string>
  body?: object
}

/** The response of another host to a request. Throws its error. */
export async function askPeer(
  peers: MemberPort,
  hostId: string,
  { method = 'GET', path, headers, body, signal }: PeerRequest & { signal?: AbortSignal },
): Promise<unknown> {
  const response = await peers.request(hostId, {
    method,
    path,
    ...(headers && { headers }),
    ...(body && { body: JSON.stringify(body), headers: { ...headers, 'content-type': 'application/json' } }),
    ...(signal && { signal }),
  })
  const unavailable = (cause: unknown) =>
    new ApiError('unavailable', `${peers.hostName(hostId)} is not responding. It may be restarting.`, { cause })
  // A service that is stopping cuts off its responses, and Fastify refuses further requests in a format of its own.
  const content: unknown = await text(response)
    .then(body => JSON.parse(body || 'null'))
    .catch(cause => Promise.reject(signal?.aborted ? cause : unavailable(cause)))
  if (response.statusCode !== undefined && response.statusCode < 300) return content
  const refusal = Refusal.safeParse(content).data
  throw refusal === undefined ? unavailable(content) : new ApiError(codeOf(refusal.code), refusal.message)
}

const codeOf = (code = 'internal'): ErrorCode => ErrorBody.shape.code.safeParse(code).data ?? 'internal'

/** Runs a task on another host as a part of this one: its log is copied, and it is cancelled with this one. */
export async function runOnPeer(
  peers: MemberPort,
  hostId: string,
  request: PeerRequest,
  { signal, log }: Pick<TaskContext, 'signal' | 'log'>,
): Promise<void> {
  signal.throwIfAborted()
  const { taskId } = Accepted.parse(await askPeer(peers, hostId, { method: 'POST', ...request }))
  const task = `/api/v1/tasks/${taskId}`
  let known = ''
  let heardAt = Date.now()
  for (;;) {
    if (signal.aborted) {
      await askPeer(peers, hostId, { method: 'POST', path: `${task}/actions/cancel`, body: {} }).catch(() => {})
      signal.throwIfAborted()
    }
    const now = await askPeer(peers, hostId, { path: task }).then(parseTask, error => {
      if (error instanceof ApiError && error.code === 'unavailable' && Date.now() - heardAt < SILENT_MS)
        return undefined
      throw error
    })
    if (now !== undefined) {
      heardAt = Date.now()
      for (const { at, message } of now.log.filter(({ at }) => at > known)) {
        log(message)
        known = at
      }
      if (now.status === 'succeeded') return
      if (now.error !== null || now.status === 'cancelled')
        throw new ApiError(codeOf(now.error?.code), now.error?.message ?? 'The task was cancelled on the other host.')
    }
    await delay(POLL_MS, undefined, { signal }).catch(() => {})
  }
}

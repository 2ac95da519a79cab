import { setTimeout as delay } from 'node:timers/promises'
import type { z } from 'zod'
import { type CallOptions, type Endpoint, type EtcdClient, EtcdError } from '../../system/etcd/client.ts'
import { currentLife } from './clock.ts'
import { isRunning, shown } from './etcd.group.ts'
import { type Limit, serve } from './etcd.requests.ts'
import { areConnected, change, type Machine, world } from './machines.ts'

/** Replaces `system/etcd/client.ts` (`replace.ts`): the same interface, over the simulated network. */
export * from '../../system/etcd/client.ts'

const TIMEOUT_MS = 5_000

const broken = (error: unknown) =>
  error instanceof EtcdError ? error : new EtcdError('etcd does not respond', 'undecided', error)

function ends({ url }: Endpoint): { caller: Machine; called: Machine } {
  const caller = currentLife()?.machine as Machine
  const { hostname } = new URL(url)
  const called = hostname === '127.0.0.1' ? caller : world.machines.find(({ address }) => address === hostname)
  if (called === undefined) throw new EtcdError(`nobody has the address ${hostname}`, 'unreachable')
  return { caller, called }
}

/** A message in transit. Between disconnected machines it waits, as with TCP. */
async function travel(from: Machine, to: Machine, limit: Limit): Promise<void> {
  await delay(1 + world.random.below(from === to ? 1 : 4))
  while (!areConnected(from, to)) await change(limit.signal)
}

async function call<T>(
  endpoint: Endpoint,
  path: string,
  body: object,
  schema: z.ZodType<T>,
  { signal, timeoutMs = TIMEOUT_MS }: CallOptions = {},
): Promise<T> {
  const { caller, called } = ends(endpoint)
  const limit = new AbortController()
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const abort = () => {
    const error = broken(signal?.reason ?? 'timeout')
    limit.abort(error)
    reject(error)
  }
  const exchange = async () => {
    signal?.throwIfAborted()
    await travel(caller, called, limit)
    const response = await serve(called, path, body, limit)
    await travel(called, caller, limit)
    return schema.parse(response)
  }
  const timer = setTimeout(abort, timeoutMs)
  signal?.addEventListener('abort', abort)
  exchange().then(resolve, error => reject(broken(error)))
  try {
    return await promise
  } finally {
    clearTimeout(timer)
    signal?.removeEventListener('abort', abort)
  }
}

async function* stream<T>(
  endpoint: Endpoint,
  _path: string,
  body: object,
  schema: z.ZodType<T>,
  signal: AbortSignal,
): AsyncGenerator<T> {
  try {
    const { caller, called } = ends(endpoint)
    await travel(caller, called, { signal })
    signal.throwIfAborted()
    const member = called.etcd
    if (member === undefined || !isRunning(member)) throw new EtcdError('connection refused', 'unreachable')
    const { group } = member
    const header = () => ({ cluster_id: String(group.id), revision: String(member.applied) })
    let next = Number((body as { create_request: { start_revision: number } }).create_request.start_revision)
    yield schema.parse({ header: header(), created: true })
    for (;;) {
      if (!isRunning(member)) throw new EtcdError('the connection was closed', 'undecided')
      if (!areConnected(caller, called) || member.applied < next) {
        await change(signal)
        continue
      }
      const events = []
      for (; next <= member.applied; next++)
        for (const { type, ...version } of group.history.get(next) ?? []) events.push({ type, kv: shown(version) })
      await travel(called, caller, { signal })
      signal.throwIfAborted()
      if (events.length > 0) yield schema.parse({ header: header(), events })
    }
  } catch (error) {
    throw broken(error)
  }
}

export const etcdClient = (): EtcdClient => ({
  call,
  stream,
  metrics: () => Promise.reject(new Error('metrics are not simulated')),
  close() {},
})

import type { Readable, Writable } from 'node:stream'
import { ApiError, type ErrorCode } from '../../../core/api/errors.ts'
import { linesOf } from '../../../system/lines.ts'
import type { DiskAccess } from './disks.ts'
import type { Commit, ReceiveRequest, ReplicationEngine, RestoreRequest, SendRequest } from './engine.driver.ts'

/** The service and its worker call each other with lines of JSON. A stream is passed as the path of a Unix socket. */

type Call<Argument, Result = Promise<void>> = (argument: Argument, signal: AbortSignal) => Result
type EngineCall<Name extends keyof ReplicationEngine, Argument = string> = Call<
  Argument,
  ReturnType<ReplicationEngine[Name]>
>

export type WorkerCalls = {
  send: EngineCall<'send', { socket: string; request: SendRequest }>
  receive: EngineCall<'receive', { socket: string; request: ReceiveRequest }>
  state: EngineCall<'state'>
  note: EngineCall<'note'>
  apply: EngineCall<'apply'>
  points: EngineCall<'points'>
  pointAt: EngineCall<'pointAt', { replicaId: string; timeMs: number }>
  restore: EngineCall<'restore', RestoreRequest>
  rewind: EngineCall<'rewind', { replicaId: string; point: Commit }>
  expire: EngineCall<'expire', { replicaId: string; beforeMs: number }>
  setSealed: EngineCall<'setSealed', { replicaId: string; isSealed: boolean }>
  remove: EngineCall<'remove'>
}

export type ServiceCalls = {
  verify: Call<{ socket: string }>
  /** `of` is the socket of a transfer, or the id of a replica that is being restored. */
  progress: Call<{ of: string; done: number; total: number }>
  poolsOf: DiskAccess['poolsOf']
  /** Returns the socket of its NBD server. */
  openVolume: Call<{ volumeId: string; mayUseReserve: boolean }, Promise<string>>
  /** After an orderly disconnect the server ends by itself; otherwise it is stopped. */
  closeVolume: Call<{ socket: string; isOrderly: boolean }>
}

type Calls = Record<string, Call<never, Promise<unknown>>>

/** A signal asks the other process to cancel. The call settles when that has happened. */
export type Caller<Theirs extends Calls> = <Name extends keyof Theirs & string>(
  name: Name,
  argument: Parameters<Theirs[Name]>[0],
  signal?: AbortSignal,
) => Promise<Awaited<ReturnType<Theirs[Name]>>>

type Message = { id: number } & (
  | { type: 'call'; name: string; argument: unknown }
  | { type: 'cancel' }
  | { type: 'result'; value: unknown }
  | { type: 'error'; code: ErrorCode; message: string }
)

/** Enough for the largest note, with every character escaped. */
const MAX_LINE_BYTES = 64 * 1024 ** 2

/** When `input` ends, all calls reject with `gone()`, and `ended` resolves. */
export function connectCalls<Theirs extends Calls>(input: Readable, output: Writable, ours: Calls, gone: () => Error) {
  const waiting = new Map<number, PromiseWithResolvers<unknown>>()
  const serving = new Map<number, AbortController>()
  let [lastId, hasEnded] = [0, false]
  const post = (message: Message) => void output.write(`${JSON.stringify(message)}\n`)

  const serve = async (id: number, name: string, argument: unknown) => {
    const cancel = new AbortController()
    serving.set(id, cancel)
    try {
      post({ id, type: 'result', value: await ours[name]?.(argument as never, cancel.signal) })
    } catch (error) {
      post({
        id,
        type: 'error',
        code: error instanceof ApiError ? error.code : 'unavailable',
        message: (error as Error).message,
      })
    }
    serving.delete(id)
  }
  const listen = async () => {
    for await (const line of linesOf(input, MAX_LINE_BYTES)) {
      const message: Message = JSON.parse(line)
      if (message.type === 'call') void serve(message.id, message.name, message.argument)
      else if (message.type === 'cancel') serving.get(message.id)?.abort()
      else if (message.type === 'result') waiting.get(message.id)?.resolve(message.value)
      else waiting.get(message.id)?.reject(new ApiError(message.code, message.message))
    }
  }
  const end = () => {
    hasEnded = true
    for (const { reject } of waiting.values()) reject(gone())
  }
  const call = async (name: string, argument: unknown, signal?: AbortSignal) => {
    signal?.throwIfAborted()
    if (hasEnded) throw gone()
    const [id, response] = [++lastId, Promise.withResolvers<unknown>()]
    const cancel = () => post({ id, type: 'cancel' })
    waiting.set(id, response)
    signal?.addEventListener('abort', cancel)
    post({ id, type: 'call', name, argument })
    try {
      return await response.promise
    } catch (error) {
      throw signal?.aborted ? signal.reason : error
    } finally {
      waiting.delete(id)
      signal?.removeEventListener('abort', cancel)
    }
  }
  return { call: call as Caller<Theirs>, ended: listen().then(end, end) }
}

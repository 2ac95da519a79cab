import type { Readable, Writable } from 'node:stream'
import { linesOf } from '../../system/lines.ts'
import { ApiError } from '../api/errors.ts'

/** Typed calls in both directions between two of our threads or processes, which trust each other. */

export type Calls = Record<string, (...args: never[]) => unknown>

/** An `AbortSignal` among the arguments arrives as one. The call settles when the other side has followed it. */
export type Call<Theirs extends Calls> = <Name extends keyof Theirs & string>(
  name: Name,
  ...args: Parameters<Theirs[Name]>
) => Promise<Awaited<ReturnType<Theirs[Name]>>>

/** Cloning an error would lose its class and its fields. */
export type Thrown = Pick<ApiError, 'name' | 'message' | 'stack' | 'code' | 'details'>

export type Message =
  | { type: 'call'; id: number | undefined; name: string; args: object; signalAt: number }
  | { type: 'cancel'; id: number }
  | { type: 'result'; id: number; value: unknown }
  | { type: 'error'; id: number; thrown: Thrown }

export function openChannel<Theirs extends Calls>(
  own: Calls,
  post: (message: Message) => void,
  revive: (thrown: Thrown) => Error,
) {
  const waiting = new Map<number, PromiseWithResolvers<unknown>>()
  const cancellable = new Map<number | undefined, AbortController>()
  let lastId = 0
  let closedBy: Error | undefined

  // Arguments travel as an object, because JSON turns an `undefined` in an array into `null`.
  const send = (id: number | undefined, name: string, args: unknown[], signalAt = -1) =>
    post({ type: 'call', id, name, args: { ...(signalAt < 0 ? args : args.with(signalAt, undefined)) }, signalAt })

  const serve = async ({ id, name, args, signalAt }: Extract<Message, { type: 'call' }>) => {
    const cancel = signalAt < 0 ? undefined : new AbortController()
    if (cancel) cancellable.set(id, cancel)
    try {
      const value = await (own[name] as Calls[string])(
        ...Object.assign([], args, cancel && { [signalAt]: cancel.signal }),
      )
      if (id !== undefined) post({ type: 'result', id, value })
    } catch (error) {
      const { name, message, stack = '', code, details } = Object(error) as ApiError
      if (id !== undefined) post({ type: 'error', id, thrown: { name, message, stack, code, details } })
    }
    cancellable.delete(id)
  }

  const call = async (name: string, ...args: unknown[]) => {
    const signal = args.find(each => each instanceof AbortSignal)
    signal?.throwIfAborted()
    if (closedBy !== undefined) throw closedBy
    const [id, response] = [++lastId, Promise.withResolvers<unknown>()]
    const cancel = () => post({ type: 'cancel', id })
    waiting.set(id, response)
    signal?.addEventListener('abort', cancel)
    try {
      send(id, name, args, signal && args.indexOf(signal))
      return await response.promise
    } catch (error) {
      throw signal?.aborted ? signal.reason : error
    } finally {
      waiting.delete(id)
      signal?.removeEventListener('abort', cancel)
    }
  }

  return {
    call: call as Call<Theirs>,
    /** A call without a response. It is also sent when the channel is closed. */
    notify: <Name extends keyof Theirs & string>(name: Name, ...args: Parameters<Theirs[Name]>) =>
      send(undefined, name, args),
    receive(message: Message): void {
      if (message.type === 'call') void serve(message)
      else if (message.type === 'cancel') cancellable.get(message.id)?.abort()
      else if (message.type === 'result') waiting.get(message.id)?.resolve(message.value)
      else waiting.get(message.id)?.reject(revive(message.thrown))
    },
    callsUnderWay: () => waiting.size,
    isClosed: () => closedBy !== undefined,
    /** Rejects the calls that are under way, and all later ones. */
    close(error: Error): void {
      closedBy ??= error
      for (const { reject } of waiting.values()) reject(closedBy)
    },
  }
}

/** The small files of a backup are in one line, and so is the list of all backups. */
const MAX_LINE_BYTES = 256 * 1024 ** 2

/** A channel of JSON lines. When `input` ends, it is closed with `gone()`, and `ended` resolves. */
export function processChannel<Theirs extends Calls>(input: Readable, output: Writable, own: Calls, gone: () => Error) {
  const channel = openChannel<Theirs>(
    own,
    message => output.writable && output.write(`${JSON.stringify(message)}\n`),
    ({ name, code, message, details, stack }) =>
      new ApiError(name === 'ApiError' ? code : 'unavailable', message, { ...(details && { details }), cause: stack }),
  )
  const listen = async () => {
    for await (const line of linesOf(input, MAX_LINE_BYTES)) channel.receive(JSON.parse(line))
  }
  const end = () => channel.close(gone())
  return { ...channel, ended: listen().then(end, end) }
}

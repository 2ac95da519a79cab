import type { MessagePort, Worker } from 'node:worker_threads'
import { ApiError } from '../../../core/api/errors.ts'
import { memoryOf } from '../../../system/free-buffer.ts'
import { NbdError } from '../../../system/nbd/wire.ts'

/** Calls between two threads, in both directions. A result that is a buffer, or a list of them, is moved and not copied. */

export type Calls = Record<string, (...args: never[]) => unknown>

export type Call<Theirs extends Calls> = <Name extends keyof Theirs>(
  name: Name,
  ...args: Parameters<Theirs[Name]>
) => Promise<Awaited<ReturnType<Theirs[Name]>>>

type Thrown = Pick<ApiError, 'name' | 'message' | 'stack' | 'code' | 'details'>
type Message = { id: number } & ({ name: string; args: never[] } | { value: unknown } | { thrown: Thrown })

/** Cloning an error would lose its class and its fields, by which the worker explains it. */
const flattened = ({ name, message, stack = '', code, details }: ApiError): Thrown => ({
  name,
  message,
  stack,
  code,
  details,
})

function revived({ name, message, ...fields }: Thrown): Error {
  if (name === 'ApiError') return Object.assign(new ApiError(fields.code, message), fields)
  return Object.assign(name === 'NbdError' ? new NbdError(message) : new Error(message), fields)
}

/** Buffers arrive as plain byte arrays. */
function withBuffers(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withBuffers)
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value
}

/** `close` rejects the calls that are under way, and all later ones. */
export function openChannel<Theirs extends Calls>(port: MessagePort | Worker, own: Calls) {
  const waiting = new Map<number, PromiseWithResolvers<unknown>>()
  let lastId = 0
  let closedBy: Error | undefined

  const respond = async (id: number, name: string, args: never[]) => {
    try {
      const value = await (own[name] as Calls[string])(...args)
      port.postMessage({ id, value }, memoryOf([value].flat().filter(each => Buffer.isBuffer(each))))
    } catch (error) {
      port.postMessage({ id, thrown: flattened(error as ApiError) }, [])
    }
  }
  port.on('message', (message: Message) => {
    if ('name' in message) return void respond(message.id, message.name, message.args)
    if ('value' in message) waiting.get(message.id)?.resolve(withBuffers(message.value))
    else waiting.get(message.id)?.reject(revived(message.thrown))
    waiting.delete(message.id)
  })

  const call = async (name: string, ...args: unknown[]) => {
    if (closedBy !== undefined) throw closedBy
    const result = Promise.withResolvers()
    port.postMessage({ id: ++lastId, name, args }, [])
    waiting.set(lastId, result)
    return await result.promise
  }
  return {
    call: call as Call<Theirs>,
    callsUnderWay: () => waiting.size,
    isClosed: () => closedBy !== undefined,
    close(error: Error): void {
      closedBy ??= error
      for (const { reject } of waiting.values()) reject(closedBy)
      waiting.clear()
    },
  }
}

import type { MessagePort, Worker } from 'node:worker_threads'
import { ApiError } from '../../../core/api/errors.ts'
import { type Calls, type Message, openChannel, type Thrown } from '../../../core/lib/channel.ts'
import { memoryOf } from '../../../system/free-buffer.ts'
import { NbdError } from '../../../system/nbd/wire.ts'

/** The worker explains an error by its class and its fields. */
function revived({ name, message, ...fields }: Thrown): Error {
  if (name === 'ApiError') return Object.assign(new ApiError(fields.code, message), fields)
  return Object.assign(name === 'NbdError' ? new NbdError(message) : new Error(message), fields)
}

/** Buffers arrive as plain byte arrays. */
function withBuffers(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withBuffers)
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value
}

/** A result that is a buffer, or a list of them, is moved and not copied. */
export function threadChannel<Theirs extends Calls>(port: MessagePort | Worker, own: Calls) {
  const post = (message: Message) =>
    port.postMessage(message, message.type === 'result' ? memoryOf([message.value].flat().filter(Buffer.isBuffer)) : [])
  const channel = openChannel<Theirs>(own, post, revived)
  port.on('message', (message: Message) =>
    channel.receive(message.type === 'result' ? { ...message, value: withBuffers(message.value) } : message),
  )
  return channel
}

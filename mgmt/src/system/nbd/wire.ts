import type { Socket } from 'node:net'
import { free } from '../free-buffer.ts'

/** The part of the NBD protocol that we need: fixed newstyle negotiation, structured replies, block status. */

export const MAGIC = {
  greeting: 0x4e42444d41474943n,
  option: 0x49484156454f5054n,
  optionReply: 0x3e889045565a9n,
  request: 0x25609513,
  reply: 0x668e33ef,
  simpleReply: 0x67446698,
} as const
export const FIXED_NEWSTYLE_NO_ZEROES = 3
export const OPTION = { abort: 2, go: 7, structuredReplies: 8, setContexts: 10 } as const
export const OPTION_REPLY = { ack: 1, info: 3, context: 4, unsupported: 0x80000001, unknown: 0x80000006 } as const
export const INFO_EXPORT = 0
export const COMMAND = { read: 0, write: 1, disconnect: 2, flush: 3, writeZeroes: 6, blockStatus: 7 } as const
export const REPLY = { none: 0, data: 1, hole: 2, blockStatus: 5, error: 0x8001 } as const
export const REPLY_DONE = 1
export const ALLOCATION = 'base:allocation'
export const STATE = { hole: 1, zero: 2, dirty: 1 } as const

export class NbdError extends Error {
  override name = 'NbdError'
  /** The server's storage is full. */
  isNoSpace = false
}

/** Big-endian integers, each with its width in bytes. */
export function integers(...fields: [2 | 4 | 8, number | bigint][]): Buffer {
  const bytes = Buffer.allocUnsafe(fields.reduce((sum, [width]) => sum + width, 0))
  let at = 0
  for (const [width, value] of fields)
    at = width === 8 ? bytes.writeBigUInt64BE(BigInt(value), at) : bytes.writeUIntBE(Number(value), at, width)
  return bytes
}

export const withLength = (text: string): Buffer =>
  Buffer.concat([integers([4, Buffer.byteLength(text)]), Buffer.from(text)])

/** The peer is a VM's QEMU, which must not be able to use up the memory. */
const MAX_BUFFERED = 64 * 1024 ** 2

/** Fills one buffer at a time with what a socket receives. */
export class Receiver {
  private readonly socket: Socket
  private readonly queue: Buffer[] = []
  private queuedBytes = 0
  private failure: NbdError | undefined
  private wanted: { into: Buffer; at: number; resolve(bytes: Buffer): void; reject(error: Error): void } | undefined

  constructor(socket: Socket) {
    this.socket = socket
    const fail = (message: string) => {
      this.failure ??= new NbdError(message)
      this.deliver()
    }
    socket.on('error', error => fail(error.message)).on('close', () => fail('the NBD connection was closed'))
  }

  /** The caller may reuse `bytes` afterwards. */
  feed(bytes: Buffer): void {
    this.queue.push(bytes)
    this.queuedBytes += bytes.length
    this.deliver(bytes)
    const rest = this.queue.pop()
    if (rest !== undefined) this.queue.push(Buffer.from(rest))
    if (this.queuedBytes > MAX_BUFFERED) this.socket.destroy()
  }

  fill(into: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.wanted = { into, at: 0, resolve, reject }
      this.deliver()
    })
  }

  take(length: number): Promise<Buffer> {
    if (length > MAX_BUFFERED) return Promise.reject(new NbdError('an NBD message is too long'))
    return this.fill(Buffer.allocUnsafe(length))
  }

  /** Everything in the queue but `borrowed` is our own copy. */
  private deliver(borrowed?: Buffer): void {
    const { wanted, queue } = this
    if (wanted === undefined) return
    for (let first = queue[0]; first !== undefined && wanted.at < wanted.into.length; first = queue[0]) {
      const copied = first.copy(wanted.into, wanted.at)
      wanted.at += copied
      this.queuedBytes -= copied
      if (copied < first.length) queue[0] = first.subarray(copied)
      else if (queue.shift() !== borrowed) free(first)
    }
    if (wanted.at === wanted.into.length) {
      this.wanted = undefined
      wanted.resolve(wanted.into)
    } else if (this.failure !== undefined) wanted.reject(this.failure)
  }
}

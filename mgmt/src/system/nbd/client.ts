import { connect, type Socket } from 'node:net'
import {
  COMMAND,
  FIXED_NEWSTYLE_NO_ZEROES,
  INFO_EXPORT,
  integers,
  MAGIC,
  NbdError,
  OPTION,
  OPTION_REPLY,
  REPLY,
  REPLY_DONE,
  Receiver,
  withLength,
} from './wire.ts'

const MAX_STATUS_BYTES = 2 ** 31
const ENOSPC = 28

interface Request {
  offset: number
  into: Buffer
  received: number
  status?: Buffer
  error?: NbdError
  complete(): void
}

const failureOf = ({ offset }: Request, code: number) =>
  Object.assign(new NbdError(`NBD error ${code} at offset ${offset}`), { isNoSpace: code === ENOSPC })

export interface Extent {
  offset: number
  length: number
  flags: number
}

/** Reads and writes an export on a Unix socket, with any number of requests at a time. Throws `NbdError`. */
export class NbdClient {
  sizeBytes = 0
  /** A server omits a context that it does not have, without an error. */
  hasContext = false
  private readonly socket: Socket
  private readonly receiver: Receiver
  private readonly requests = new Map<number, Request>()
  private lastCookie = 0
  private failure: NbdError | undefined

  private constructor(path: string, signal: AbortSignal) {
    const buffer = Buffer.allocUnsafe(1024 ** 2)
    const callback = (length: number) => {
      this.receiver.feed(buffer.subarray(0, length))
      return true
    }
    this.socket = connect({ path, signal, onread: { buffer, callback } })
    this.receiver = new Receiver(this.socket)
  }

  /** With one metadata context, because a server computes all that were selected for each request. */
  static async open(path: string, name: string, context: string, signal: AbortSignal): Promise<NbdClient> {
    const client = new NbdClient(path, signal)
    try {
      await client.negotiate(name, context)
    } catch (error) {
      client.socket.destroy()
      throw error
    }
    client.receiveReplies().catch((error: Error) => client.fail(new NbdError(error.message)))
    return client
  }

  async read(offset: number, into: Buffer): Promise<void> {
    const { received } = await this.send(COMMAND.read, offset, into.length, into)
    if (received !== into.length) throw new NbdError('the NBD server sent too little data')
  }

  async write(offset: number, data: Buffer): Promise<void> {
    const reply = this.send(COMMAND.write, offset, data.length)
    if (this.failure === undefined) this.socket.write(data)
    await reply
  }

  async writeZeroes(offset: number, length: number): Promise<void> {
    await this.send(COMMAND.writeZeroes, offset, length)
  }

  /** Stores the writes that have completed. */
  async flush(): Promise<void> {
    await this.send(COMMAND.flush, 0, 0)
  }

  /** The status of the context between two offsets, without gaps. */
  async *extents(from: number, to: number): AsyncGenerator<Extent> {
    for (let offset = from; offset < to;) {
      const { status } = await this.send(COMMAND.blockStatus, offset, Math.min(to - offset, MAX_STATUS_BYTES))
      if (status === undefined || status.length < 8 || status.readUInt32BE(0) === 0)
        throw new NbdError('the NBD server sent no block status')
      for (let at = 0; at + 8 <= status.length && offset < to; at += 8) {
        const length = Math.min(status.readUInt32BE(at), to - offset)
        yield { offset, length, flags: status.readUInt32BE(at + 4) }
        offset += length
      }
    }
  }

  close(): void {
    if (this.socket.writable) this.socket.end(this.header(COMMAND.disconnect, 0, 0))
  }

  private async negotiate(name: string, context: string): Promise<void> {
    if ((await this.receiver.take(18)).readBigUInt64BE(8) !== MAGIC.option) throw new NbdError('this is no NBD server')
    this.socket.write(integers([4, FIXED_NEWSTYLE_NO_ZEROES]))
    await this.option(OPTION.structuredReplies)
    const offered = await this.option(OPTION.setContexts, withLength(name), integers([4, 1]), withLength(context))
    this.hasContext = offered.length === 1 && offered[0]?.toString('utf8', 4) === context
    const replies = await this.option(OPTION.go, withLength(name), integers([2, 0]))
    const info = replies.find(reply => reply.length >= 10 && reply.readUInt16BE(0) === INFO_EXPORT)
    if (info === undefined) throw new NbdError('the NBD server sent no size')
    this.sizeBytes = Number(info.readBigUInt64BE(2))
    if (!Number.isSafeInteger(this.sizeBytes)) throw new NbdError('the NBD server sent an impossible size')
  }

  private async option(code: number, ...parts: Buffer[]): Promise<Buffer[]> {
    const data = Buffer.concat(parts)
    this.socket.write(Buffer.concat([integers([8, MAGIC.option], [4, code], [4, data.length]), data]))
    for (const replies: Buffer[] = []; replies.length < 16;) {
      const head = await this.receiver.take(20)
      const [type, body] = [head.readUInt32BE(12), await this.receiver.take(head.readUInt32BE(16))]
      if (type >= OPTION_REPLY.unsupported) throw new NbdError(`NBD: ${body.toString('utf8', 0, 200)}`)
      if (type === OPTION_REPLY.ack) return replies
      replies.push(body)
    }
    throw new NbdError('the NBD server sent too many replies')
  }

  private header(command: number, offset: number, length: number): Buffer {
    return integers([4, MAGIC.request], [2, 0], [2, command], [8, ++this.lastCookie], [8, offset], [4, length])
  }

  private send(command: number, offset: number, length: number, into: Buffer = Buffer.alloc(0)): Promise<Request> {
    return new Promise((resolve, reject) => {
      if (this.failure !== undefined) return reject(this.failure)
      const complete = () => (request.error === undefined ? resolve(request) : reject(request.error))
      const request: Request = { offset, into, received: 0, complete }
      this.socket.write(this.header(command, offset, length))
      this.requests.set(this.lastCookie, request)
    })
  }

  private async receiveReplies(): Promise<never> {
    for (;;) {
      const head = await this.receiver.take(16)
      const cookie = Number(head.readBigUInt64BE(8))
      const request = this.requests.get(cookie)
      const magic = head.readUInt32BE(0)
      if ((magic !== MAGIC.reply && magic !== MAGIC.simpleReply) || request === undefined)
        throw new NbdError('unexpected NBD reply')
      if (magic === MAGIC.reply) {
        await this.receivePart(request, head.readUInt16BE(6), (await this.receiver.take(4)).readUInt32BE(0))
        if ((head.readUInt16BE(4) & REPLY_DONE) === 0) continue
      } else if (head.readUInt32BE(4) !== 0) request.error = failureOf(request, head.readUInt32BE(4))
      this.requests.delete(cookie)
      request.complete()
    }
  }

  private async receivePart(request: Request, type: number, length: number): Promise<void> {
    const body = await this.receiver.take(type === REPLY.data ? 8 : length)
    const destination = (bytes: number) => {
      const at = Number(body.readBigUInt64BE(0)) - request.offset
      if (at < 0 || bytes < 0 || at + bytes > request.into.length) throw new NbdError('an NBD reply is out of range')
      request.received += bytes
      return request.into.subarray(at, at + bytes)
    }
    if (type === REPLY.data) await this.receiver.fill(destination(length - 8))
    else if (type === REPLY.hole) destination(body.readUInt32BE(8)).fill(0)
    else if (type === REPLY.blockStatus) request.status = body.subarray(4)
    else if (type !== REPLY.none) request.error = failureOf(request, body.readUInt32BE(0))
  }

  private fail(error: NbdError): void {
    this.failure = error
    this.socket.destroy()
    for (const request of this.requests.values()) {
      request.error = error
      request.complete()
    }
  }
}

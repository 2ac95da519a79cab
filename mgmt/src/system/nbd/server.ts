import { chmod } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { listenOn } from '../libvirt/unix-sockets.ts'
import {
  ALLOCATION,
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
  STATE,
} from './wire.ts'

const MAX_OPTION_BYTES = 8192
const MAX_READ_BYTES = 32 * 1024 ** 2
const MAX_REQUESTS = 16
const CONTEXT_ID = 1
/** Has flags, read-only, safe with several connections. */
const EXPORT_FLAGS = 0x103
const [EIO, EINVAL] = [5, 22]

export interface ReadOnlyDisk {
  readonly sizeBytes: number
  /** The data is valid until `request` is disposed of. */
  read(offset: number, length: number, request: DisposableStack): Promise<Buffer[]>
  /** How many of these bytes, from the first, are alike. What is omitted can be read, but copies may skip it. */
  extent(offset: number, length: number): { length: number; isZero: boolean; isOmitted?: boolean }
}

/** Resolves when the kernel has the data, or the connection has ended. */
function send(socket: Socket, parts: Buffer[]): Promise<unknown> {
  return new Promise(resolve => {
    socket.cork()
    for (const [at, part] of parts.entries()) socket.write(part, at === parts.length - 1 ? resolve : undefined)
    socket.uncork()
  })
}

async function negotiate(socket: Socket, receiver: Receiver, disks: Map<string, ReadOnlyDisk>): Promise<ReadOnlyDisk> {
  await send(socket, [integers([8, MAGIC.greeting], [8, MAGIC.option], [2, FIXED_NEWSTYLE_NO_ZEROES])])
  await receiver.take(4)
  for (let isStructured = false; ;) {
    const head = await receiver.take(16)
    const [code, length] = [head.readUInt32BE(8), head.readUInt32BE(12)]
    if (head.readBigUInt64BE(0) !== MAGIC.option || length > MAX_OPTION_BYTES || code === OPTION.abort)
      throw new NbdError('the negotiation has ended')
    const body = await receiver.take(length)
    const reply = (type: number, data: Buffer = Buffer.alloc(0)) =>
      send(socket, [integers([8, MAGIC.optionReply], [4, code], [4, type], [4, data.length]), data])
    if (code === OPTION.structuredReplies) {
      isStructured = true
      await reply(OPTION_REPLY.ack)
    } else if (code === OPTION.setContexts) {
      if (body.includes(ALLOCATION))
        await reply(OPTION_REPLY.context, Buffer.concat([integers([4, CONTEXT_ID]), Buffer.from(ALLOCATION)]))
      await reply(OPTION_REPLY.ack)
    } else if (code === OPTION.go && isStructured) {
      const disk = disks.get(body.toString('utf8', 4, 4 + body.readUInt32BE(0)))
      if (disk !== undefined) {
        await reply(OPTION_REPLY.info, integers([2, INFO_EXPORT], [8, disk.sizeBytes], [2, EXPORT_FLAGS]))
        await reply(OPTION_REPLY.ack)
        return disk
      }
      await reply(OPTION_REPLY.unknown)
    } else await reply(OPTION_REPLY.unsupported)
  }
}

async function replyTo(request: Buffer, disk: ReadOnlyDisk, held: DisposableStack): Promise<Buffer[]> {
  const [cookie, offset, length] = [
    request.readBigUInt64BE(8),
    Number(request.readBigUInt64BE(16)),
    request.readUInt32BE(24),
  ]
  const reply = (type: number, ...parts: Buffer[]) => {
    const bytes = parts.reduce((sum, part) => sum + part.length, 0)
    return [integers([4, MAGIC.reply], [2, REPLY_DONE], [2, type], [8, cookie], [4, bytes]), ...parts]
  }
  const error = (code: number) => reply(REPLY.error, integers([4, code], [2, 0]))
  if (length === 0 || offset + length > disk.sizeBytes) return error(EINVAL)
  if (request.readUInt16BE(6) === COMMAND.blockStatus) {
    const extent = disk.extent(offset, length)
    const state = (extent.isZero ? STATE.hole | STATE.zero : 0) | (extent.isOmitted ? STATE.hole : 0)
    return reply(REPLY.blockStatus, integers([4, CONTEXT_ID], [4, extent.length], [4, state]))
  }
  if (length > MAX_READ_BYTES) return error(EINVAL)
  return await disk.read(offset, length, held).then(
    parts => reply(REPLY.data, integers([8, offset]), ...parts),
    () => error(EIO),
  )
}

async function serve(socket: Socket, disks: Map<string, ReadOnlyDisk>): Promise<void> {
  const receiver = new Receiver(socket)
  socket.on('data', (bytes: Buffer) => receiver.feed(bytes))
  const disk = await negotiate(socket, receiver, disks)
  const respond = async (request: Buffer) => {
    using held = new DisposableStack()
    await send(socket, await replyTo(request, disk, held))
  }
  const running = new Set<Promise<unknown>>()
  for (;;) {
    if (running.size >= MAX_REQUESTS) await Promise.race(running)
    const request = await receiver.take(28)
    const command = request.readUInt16BE(6)
    if (request.readUInt32BE(0) !== MAGIC.request || (command !== COMMAND.read && command !== COMMAND.blockStatus))
      break
    const replied: Promise<unknown> = respond(request).finally(() => running.delete(replied))
    running.add(replied)
  }
  await Promise.all(running)
}

/** Serves disks by name on a Unix socket, which the user and the group of this process can open. */
export async function serveNbd(path: string, disks: Map<string, ReadOnlyDisk>): Promise<{ close(): void }> {
  const server = await listenOn(path, socket => {
    serve(socket, disks).then(
      () => socket.end(),
      () => socket.destroy(),
    )
  })
  await chmod(path, 0o660)
  return server
}

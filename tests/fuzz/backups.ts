import { connect } from 'node:net'
import { join } from 'node:path'
import { zstdCompressSync } from 'node:zlib'
import { openTree } from '../../mgmt/src/backups/engine/repository/blob-reader.ts'
import { asSealed, openBlob, seal, sha256 } from '../../mgmt/src/backups/engine/repository/crypto.ts'
import { readHeader } from '../../mgmt/src/backups/engine/repository/packs.ts'
import type { OpenRepository } from '../../mgmt/src/backups/engine/repository/repository.ts'
import { ChunkList, formatTree } from '../../mgmt/src/backups/engine/repository/tree.ts'
import { ApiError } from '../../mgmt/src/core/api/errors.ts'
import { listenOn } from '../../mgmt/src/system/libvirt/unix-sockets.ts'
import { NbdClient } from '../../mgmt/src/system/nbd/client.ts'
import { serveNbd } from '../../mgmt/src/system/nbd/server.ts'
import * as nbd from '../../mgmt/src/system/nbd/wire.ts'
import { mutated } from './mutate.ts'
import { accepts, type Target } from './target.ts'

/** The parsers of backups: restic's packs, and both ends of NBD. */

const { ALLOCATION, COMMAND, integers, MAGIC, OPTION, OPTION_REPLY, REPLY, withLength } = nbd

const KEY = Buffer.alloc(64, 3)
const CHUNK = Buffer.from('a chunk of a disk '.repeat(50))
const COMPRESSED = zstdCompressSync(CHUNK)
const sealed = (plain: Buffer) => Buffer.concat(seal(KEY, plain))

function uint32le(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32LE(value)
  return bytes
}

const CHUNK_ID = Buffer.from(sha256([CHUNK]), 'hex')
const PACK_HEADER = Buffer.concat([
  ...[Buffer.of(0), uint32le(CHUNK.length + 32), CHUNK_ID],
  ...[Buffer.of(2), uint32le(COMPRESSED.length + 32), uint32le(CHUNK.length), CHUNK_ID],
])

/** The changes are made before the encryption, as by a faulty writer that has the key, and sometimes after it. */
const pack: Target = {
  kind: 'binary',
  samples: [Buffer.concat([COMPRESSED, PACK_HEADER])],
  async parse(input, random) {
    const header = sealed(input.subarray(COMPRESSED.length))
    const blobs = [sealed(CHUNK), sealed(input.subarray(0, COMPRESSED.length))]
    const written = Buffer.concat([...blobs, header, uint32le(header.length)])
    const file = random.oneIn(10) ? mutated([written], 'binary', random) : written
    const partAt = ({ offset, length }: { offset: number; length: number }) => file.subarray(offset, offset + length)
    const repository = { key: KEY, backend: { get: async (_: string, range: never) => partAt(range) } }
    const listed = await readHeader(repository as OpenRepository, sha256([file]), file.length)
    const opened = listed.map(blob => openBlob(KEY, blob.id, asSealed(partAt(blob)), blob.uncompressed_length ?? 0))
    return opened.length > 0 && !opened.includes(undefined)
  },
}

const emptyTree = () => new Map(['a.raw', 'b.raw'].map(name => [name, new ChunkList(3000, 1024)]))

const tree: Target = {
  kind: 'text',
  samples: [Buffer.from([...formatTree(emptyTree(), '2026-01-01T00:00:00Z')].join(''))],
  async parse(input, random) {
    const packed = zstdCompressSync(input)
    const stored = random.oneIn(10) ? mutated([packed], 'binary', random) : packed
    let isIntact = false
    await accepts(ApiError, async () => {
      isIntact = await openTree(KEY, sha256([input]), seal(KEY, stored), input.length, emptyTree())
    })
    return isIntact
  },
}

const DISK_BYTES = 4096
const DATA = Buffer.alloc(16, 5)

const option = (code: number, ...parts: Buffer[]) =>
  Buffer.concat([integers([8, MAGIC.option], [4, code], [4, Buffer.concat(parts).length]), ...parts])
const request = (command: number, cookie: number, length: number) =>
  integers([4, MAGIC.request], [2, 0], [2, command], [8, cookie], [8, 512], [4, length])

const FROM_CLIENT = Buffer.concat([
  integers([4, nbd.FIXED_NEWSTYLE_NO_ZEROES]),
  option(OPTION.structuredReplies),
  option(OPTION.setContexts, withLength('disk'), integers([4, 1]), withLength(ALLOCATION)),
  option(OPTION.go, withLength('disk'), integers([2, 0])),
  ...[request(COMMAND.blockStatus, 1, 1024), request(COMMAND.read, 2, 512), request(COMMAND.disconnect, 3, 0)],
])

/** The client keeps its end open until the server has been silent for this long, since an end cancels the replies. */
const SILENCE_MS = 2

async function nbdServer(path: string): Promise<Target> {
  let reads = 0
  const read = async (offset: number, length: number) => {
    reads++
    // The server would turn an error of `read` into a reply.
    if (offset + length > DISK_BYTES)
      process.emit('uncaughtException', new Error(`a read beyond the disk, at ${offset}`))
    return [Buffer.alloc(length)]
  }
  const extent = (_: number, length: number) => ({ length, isZero: false })
  await serveNbd(path, new Map([['disk', { sizeBytes: DISK_BYTES, read, extent }]]))
  return {
    kind: 'binary',
    samples: [FROM_CLIENT],
    async parse(input) {
      reads = 0
      const socket = connect(path).on('error', () => {})
      socket.once('data', () => socket.setTimeout(SILENCE_MS, () => socket.end())).write(input)
      await new Promise(resolve => socket.on('close', resolve))
      return reads > 0
    },
  }
}

const optionReply = (code: number, type: number, ...parts: Buffer[]) =>
  Buffer.concat([integers([8, MAGIC.optionReply], [4, code], [4, type], [4, Buffer.concat(parts).length]), ...parts])
const reply = (flags: number, type: number, cookie: number, ...parts: Buffer[]) =>
  Buffer.concat([
    integers([4, MAGIC.reply], [2, flags], [2, type], [8, cookie], [4, Buffer.concat(parts).length]),
    ...parts,
  ])

const HANDSHAKE = Buffer.concat([
  integers([8, MAGIC.greeting], [8, MAGIC.option], [2, nbd.FIXED_NEWSTYLE_NO_ZEROES]),
  optionReply(OPTION.structuredReplies, OPTION_REPLY.ack),
  optionReply(OPTION.setContexts, OPTION_REPLY.context, integers([4, 1]), Buffer.from(ALLOCATION)),
  optionReply(OPTION.setContexts, OPTION_REPLY.ack),
  optionReply(OPTION.go, OPTION_REPLY.info, integers([2, nbd.INFO_EXPORT], [8, DISK_BYTES], [2, 3])),
  optionReply(OPTION.go, OPTION_REPLY.ack),
])
const REPLIES = Buffer.concat([
  reply(0, REPLY.data, 1, integers([8, 0]), DATA),
  reply(nbd.REPLY_DONE, REPLY.hole, 1, integers([8, DATA.length], [4, DATA.length])),
  reply(nbd.REPLY_DONE, REPLY.blockStatus, 2, integers([4, 1], [4, 1024], [4, 0], [4, DISK_BYTES - 1024], [4, 3])),
])

/** The server sends its handshake, and its replies once the client has sent a request. */
async function nbdClient(path: string): Promise<Record<string, Target>> {
  let script: { handshake: Buffer; replies?: Buffer }
  await listenOn(path, socket => {
    const { handshake, replies } = script
    socket.write(handshake)
    if (replies === undefined) return void socket.end().resume()
    socket.on('data', (bytes: Buffer) => {
      if (socket.writable && bytes.includes(integers([4, MAGIC.request]))) socket.end(replies)
    })
  })
  const talk = async (played: typeof script, use: (client: NbdClient) => Promise<unknown>) => {
    script = played
    const stop = new AbortController()
    const accepted = await accepts(nbd.NbdError, async () =>
      use(await NbdClient.open(path, 'disk', ALLOCATION, stop.signal)),
    )
    stop.abort()
    return accepted
  }
  const checkSize = async ({ sizeBytes }: NbdClient) => {
    if (!Number.isSafeInteger(sizeBytes)) throw new Error(`a disk of ${sizeBytes} bytes`)
  }
  const readAll = (client: NbdClient) =>
    Promise.all([client.read(0, Buffer.alloc(2 * DATA.length)), Array.fromAsync(client.extents(0, DISK_BYTES))])
  return {
    'nbd-handshake': { kind: 'binary', samples: [HANDSHAKE], parse: handshake => talk({ handshake }, checkSize) },
    'nbd-replies': {
      kind: 'binary',
      samples: [REPLIES],
      parse: replies => talk({ handshake: HANDSHAKE, replies }, readAll),
    },
  }
}

/** The sockets are created in `directory`, and stay open. */
export const backupTargets = async (directory: string): Promise<Record<string, Target>> => ({
  pack,
  tree,
  'nbd-server': await nbdServer(join(directory, 'server')),
  ...(await nbdClient(join(directory, 'client'))),
})

import { exec, type Run } from '../exec.ts'
import { NbdClient } from '../nbd/client.ts'
import { ALLOCATION } from '../nbd/wire.ts'
import type { LayerFile } from './qemu-img.layers.ts'
import { withNbdTarget } from './qemu-nbd.target.ts'

/** Adjacent writes are joined up to this size, because a request costs about the same whatever its size. */
const REQUEST_BYTES = 2 * 1024 ** 2
const MAX_REQUESTS = 4

/** A disk as its guest sees it. Calls must not overlap, and neither may the ranges that are written between two flushes. */
export interface DiskWriter {
  /** Resolves when the next write may follow. `data` can then be reused, but only `flush` tells that it is stored. */
  write(offset: number, data: Buffer): Promise<void>
  flush(): Promise<void>
  /** Sees what has been flushed. */
  read(offset: number, length: number): Promise<Buffer>
}

function writerOn(client: NbdClient): DiskWriter {
  /** Each resolves with its buffer, which the next request reuses. */
  const requests: Promise<Buffer>[] = []
  let buffer: Buffer = Buffer.allocUnsafe(REQUEST_BYTES)
  let [start, length] = [0, 0]

  const send = async () => {
    if (length === 0) return
    const sent = buffer
    const request = client.write(start, sent.subarray(0, length)).then(() => sent)
    // A later call reports the failure.
    request.catch(() => {})
    length = 0
    const oldest = requests.push(request) > MAX_REQUESTS ? requests.shift() : undefined
    buffer = (await oldest) ?? Buffer.allocUnsafe(REQUEST_BYTES)
  }

  return {
    async write(offset, data) {
      for (let at = 0; at < data.length;) {
        if (length === REQUEST_BYTES || start + length !== offset + at) await send()
        if (length === 0) start = offset + at
        const copied = data.copy(buffer, length, at)
        length += copied
        at += copied
      }
    },
    async flush() {
      await send()
      await Promise.all(requests)
      await client.flush()
    },
    async read(offset, bytes) {
      const data = Buffer.allocUnsafe(bytes)
      await client.read(offset, data)
      return data
    },
  }
}

interface Access {
  run?: Run
  signal: AbortSignal
}

/** Serves a disk that no VM uses, in any format and on any storage. `use` makes one NBD connection and ends it, or throws. */
export const withDiskSocket = (
  disk: LayerFile,
  { run = exec, signal }: Access,
  use: (socket: string) => Promise<void>,
): Promise<void> => withNbdTarget(disk, { run, signal, isDirect: true }, ({ socket }) => use(socket))

/** Opens such a disk in this process. All writes are stored when this resolves. */
export async function withDiskWriter(
  disk: LayerFile,
  access: Access,
  use: (writer: DiskWriter) => Promise<void>,
): Promise<void> {
  await withDiskSocket(disk, access, async socket => {
    const client = await NbdClient.open(socket, '', ALLOCATION, access.signal)
    try {
      const writer = writerOn(client)
      await use(writer)
      await writer.flush()
    } finally {
      client.close()
    }
  })
}

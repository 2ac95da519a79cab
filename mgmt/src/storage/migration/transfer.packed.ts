import { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import type { Limit } from '../../core/lib/pace.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { emptyQcow2 } from '../content/qcow2.rules.ts'
import type { StorageContext } from '../storage.context.ts'
import type { Layer, PoolDriver } from '../storage.driver.ts'
import { freeSpaceIn } from '../storage.rules.ts'
import { namingPool, scratchPoolFor } from '../uploads/scratch-pool.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import { beginLayer, beginVolume, createdVolume, type Destination, provisioningAt } from './transfer.files.ts'
import { interrupted, type LayerHeader, ReceivedLayer, ReceivedVolume, type Wanted } from './transfer.rules.ts'

/** Transfers to and from hosts of release 0b6b8113 and earlier: a packed copy is uploaded, and unpacked there. */

/** Even at the lowest bandwidth limit, the next piece arrives before the receiver takes the connection for dead. */
const PIECE_BYTES = 64 * 1024

/** Lends `use` a scratch file, preferably in the pool `nearId`. */
async function withScratch<T>(
  context: StorageContext,
  nearId: string,
  neededBytes: number,
  use: (files: PoolDriver, id: string) => Promise<T>,
): Promise<T> {
  const poolId = await scratchPoolFor(context, nearId, neededBytes)
  const scratch = scratchFiles(context)
  const id = await scratch.create(poolId)
  try {
    return await namingPool(context, poolId, () => use(context.pools.filesOf(poolId), id))
  } finally {
    await scratch.discard(poolId, id)
  }
}

/** `put` uploads to the route of the volume in its target pool, with a suffix. */
export async function sendPacked(
  context: StorageContext,
  { layer, poolId }: { layer: Layer; poolId: string },
  { sizeBytes, dataBytes, isEmpty, layer: header }: Wanted,
  { put, limit }: { put(suffix: string, body: Readable, length: number): Promise<unknown>; limit: Limit | undefined },
  task: TaskContext,
): Promise<ReceivedVolume> {
  const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
  const deliver = async (body: Readable, length: number) => {
    if (header === undefined)
      return ReceivedVolume.parse(await put(isEmpty ? `?fillBytes=${dataBytes}` : '', body, length))
    const query = new URLSearchParams(Object.entries(header).map(([key, value]) => [key, String(value)]))
    return { ...ReceivedLayer.parse(await put(`/layers?${query}`, body, length)), sizeBytes }
  }
  if (isEmpty) {
    const empty = emptyQcow2(sizeBytes)
    return await deliver(Readable.from([empty]), empty.length)
  }
  async function* paced(content: Readable, length: number) {
    let done = 0
    for await (const bytes of content) {
      for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
        const piece = bytes.subarray(at, at + PIECE_BYTES)
        await limit?.pace(piece.length)
        task.signal.throwIfAborted()
        yield piece
      }
      done += bytes.length
      progress(done, length)
    }
  }
  // Layers are packed in their own pool, so that encrypted ones stay there.
  return await withScratch(context, poolId, header === undefined ? dataBytes : 0, async (files, id) => {
    await files.packLayer(layer, id, { freeSpace: freeSpaceIn(await files.space()), progress, signal: task.signal })
    const length = await files.sizeOfUpload({ folder: 'uploads', id })
    const content = paced(files.streamUpload({ folder: 'uploads', id }, 0, length - 1), length)
    // Its reader learns of errors; after that has given up, they do not matter.
    const body = Readable.from(content, { objectMode: false }).on('error', () => {})
    return await deliver(body, length).finally(() => body.destroy())
  })
}

interface Packed {
  body: Readable
  length: number
}

/** What has arrived completely is stored to the end. */
const { signal } = new AbortController()

async function append(files: PoolDriver, id: string, { body, length }: Packed): Promise<void> {
  const { end, offset } = await files.appendUpload(id, 0, length, body)
  if (end === 'no-space') throw new ApiError('no_space', 'The pool on the target host is full.')
  if (end !== 'complete' || offset !== length) throw interrupted()
}

/** With `fillBytes`, a running VM will write that much to the volume. */
export async function storePackedVolume(context: StorageContext, to: Destination, packed: Packed, fillBytes: number) {
  const [{ id, config }, target] = [to.volume, context.pools.driverOf(to.poolId)]
  await context.pools.takesNew(to.poolId)
  await beginVolume(context, to, fillBytes > 0 && target.storesZeros ? config.sizeBytes : fillBytes)
  // Its own pool needs space for the volume too.
  await withScratch(context, to.poolId, 2 * packed.length, async (files, fileId) => {
    await append(files, fileId, packed)
    await namingPool(context, to.poolId, async () => {
      const freeSpace = freeSpaceIn(await target.space())
      const disk = await files.foreignDisk({ folder: 'uploads', id: fileId }, { freeSpace, progress() {}, signal })
      await target.copyToVolume(disk, id, config.sizeBytes, () => {}, signal, provisioningAt(context, to))
    })
  })
  return await createdVolume(context, to)
}

export async function storePackedLayer(context: StorageContext, to: Destination, packed: Packed, header: LayerHeader) {
  await context.pools.takesNew(to.poolId)
  const [target, scratch] = [context.pools.filesOf(to.poolId), scratchFiles(context)]
  const layer = await beginLayer(context, to, header)
  const fileId = await scratch.create(to.poolId)
  try {
    await append(target, fileId, packed)
    await target.unpackLayer(fileId, layer, signal, provisioningAt(context, to))
    if (header.role === 'current') await target.layers.lead(to.volume.id, layer.file)
    return { file: layer.file }
  } finally {
    await scratch.discard(to.poolId, fileId)
  }
}

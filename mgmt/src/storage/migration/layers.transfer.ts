import { Readable } from 'node:stream'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Pace } from '../../core/lib/pace.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { emptyQcow2 } from '../content/qcow2.rules.ts'
import type { StorageContext } from '../storage.context.ts'
import { type DiskFile, hasFiles } from '../storage.driver.ts'
import { VolumeFile } from '../storage.kind.ts'
import { freeSpaceIn, noSpace, usableBytesIn } from '../storage.rules.ts'
import type { StoredVolume } from '../storage.store.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import type { PlannedLayer } from './layers.rules.ts'

/** Copies a volume layer by layer, so that its snapshots stay. The target names the copies. */

/** Even at the lowest bandwidth limit, the next piece arrives before the receiver takes the connection for dead. */
const PIECE_BYTES = 64 * 1024

export const LayerHeader = z.strictObject({
  base: z.string().max(1023).optional().meta({ description: 'the path of an earlier layer, which backs this one' }),
  totalBytes: z.coerce.number().int().min(0).optional().meta({
    description: 'marks the first layer of a transfer, and gives the space that all of them need',
  }),
  role: z.enum(['backing', 'current']).meta({ description: 'the VM writes to the `current` layer' }),
})
export type LayerHeader = z.infer<typeof LayerHeader>

export const ReceivedLayer = z.strictObject({ file: VolumeFile })
export type ReceivedLayer = z.infer<typeof ReceivedLayer>

export type DeliverLayer = (header: LayerHeader, body: Readable, length: number) => Promise<ReceivedLayer>

/** With `isOpen`, the copy of the current file stays empty. Resolves with the copies, by the paths of their originals. */
export async function sendLayers(
  context: StorageContext,
  volume: StoredVolume,
  layers: readonly PlannedLayer[],
  how: { current: DiskFile; isOpen: boolean; pace: Pace | undefined; deliver: DeliverLayer },
  task: TaskContext,
): Promise<Record<string, DiskFile>> {
  const { pools } = context
  const { current, isOpen, pace, deliver } = how
  const source = pools.driverOf(volume.config.poolId)
  // The data of an encrypted pool stays in it.
  const scratchId = hasFiles(source) ? volume.config.poolId : pools.localId()
  const [scratch, files] = [scratchFiles(context), pools.filesOf(scratchId)]
  const totalBytes = layers.reduce((sum, layer) => sum + layer.allocatedBytes, 0)
  const progress = (done: number, total: number) => task.progress(done, total, 'bytes')

  async function* read(id: string, length: number) {
    let done = 0
    for await (const bytes of files.streamUpload({ folder: 'uploads', id }, 0, length - 1)) {
      for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
        const piece = bytes.subarray(at, at + PIECE_BYTES)
        await pace?.(piece.length)
        task.signal.throwIfAborted()
        yield piece
      }
      done += bytes.length
      progress(done, length)
    }
  }
  const sendPacked = async (layer: PlannedLayer, header: LayerHeader) => {
    const id = await scratch.create(scratchId)
    try {
      await source.connect?.(layer.file)
      await files.packLayer(layer, id, { freeSpace: freeSpaceIn(await files.space()), progress, signal: task.signal })
      const length = await files.sizeOfUpload({ folder: 'uploads', id })
      // Its reader learns of errors; after that has given up, they do not matter.
      const body = Readable.from(read(id, length), { objectMode: false }).on('error', () => {})
      return await deliver(header, body, length).finally(() => body.destroy())
    } finally {
      await scratch.discard(scratchId, id)
    }
  }
  const sendEmpty = async (header: LayerHeader) => {
    const info = await source.volumeInfo(volume)
    if (info === undefined) throw new ApiError('illegal_state', `A file of "${volume.name}" is missing.`)
    const empty = emptyQcow2(info.virtualSizeBytes)
    return await deliver(header, Readable.from([empty]), empty.length)
  }

  const copies: Record<string, DiskFile> = {}
  for (const [index, layer] of layers.entries()) {
    task.signal.throwIfAborted()
    const isCurrent = layer.file.path === current.path
    const header: LayerHeader = {
      role: isCurrent ? 'current' : 'backing',
      ...(layer.base && { base: copies[layer.base.path]?.path }),
      ...(index === 0 && { totalBytes }),
    }
    const isEmpty = isCurrent && isOpen
    if (!isEmpty) task.log(`Sending "${volume.name}", layer ${index + 1} of ${layers.length}`)
    copies[layer.file.path] = (await (isEmpty ? sendEmpty(header) : sendPacked(layer, header))).file
  }
  return copies
}

/** Stores a layer in a pool that the volume is being sent to. */
export async function storeLayer(
  context: StorageContext,
  { id, config }: StoredVolume,
  poolId: string,
  { header, body, length }: { header: LayerHeader; body: Readable; length: number },
  signal: AbortSignal,
): Promise<ReceivedLayer> {
  const { pools } = context
  await pools.takesNew(poolId)
  const target = pools.filesOf(poolId)
  if (header.totalBytes !== undefined) {
    await target.deleteVolume({ id })
    const spareBytes = usableBytesIn(await target.space())
    if (header.totalBytes > spareBytes) throw noSpace(header.totalBytes, spareBytes, 'Choose another pool.')
  }
  const base: DiskFile | undefined = header.base === undefined ? undefined : { path: header.base, format: 'qcow2' }
  const isEarlier = (layer: { path: string; volumeId: string }) => layer.path === base?.path && layer.volumeId === id
  if (base !== undefined && !(await target.layers.list()).some(isEarlier))
    throw new ApiError('invalid_request', 'The backing file is not a layer of this volume.')

  const scratch = scratchFiles(context)
  const fileId = await scratch.create(poolId)
  try {
    const { end, offset } = await target.appendUpload(fileId, 0, length, body)
    signal.throwIfAborted()
    if (end === 'no-space') throw new ApiError('no_space', 'The target pool is full.')
    if (end !== 'complete' || offset !== length)
      throw new ApiError('unavailable', 'The connection between the hosts was interrupted.')
    const file = await target.layers.nextFile(id)
    await target.unpackLayer(fileId, { file, base }, signal, config.provisioning)
    if (header.role === 'current') await target.layers.lead(id, file)
    return { file }
  } finally {
    await scratch.discard(poolId, fileId)
  }
}

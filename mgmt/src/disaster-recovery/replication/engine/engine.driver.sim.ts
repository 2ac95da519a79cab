import { hash } from 'node:crypto'
import type { LayerPort } from '../../../storage/volumes/layer.port.ts'
import { ALLOCATION, STATE } from '../../../system/nbd/wire.ts'
import type { Disk, DiskAccess } from './disks.ts'
import type { ReplicationEngine } from './engine.driver.ts'
import { createEngine } from './engine.ts'
import { CHUNK_BYTES } from './frames.ts'

const CHANGED_BYTES = 64 * 1024

/** A disk that has zeros after `content`. Its bitmap always shows the first block. */
export function diskInMemory(content: Buffer, sizeBytes: number, context = ALLOCATION): Disk {
  const [border, before, after] =
    context === ALLOCATION ? [content.length, 0, STATE.zero] : [CHANGED_BYTES, STATE.dirty, 0]
  return {
    sizeBytes,
    hasContext: true,
    async *extents(from, to) {
      const middle = Math.min(Math.max(from, border), to)
      if (from < middle) yield { offset: from, length: middle - from, flags: before }
      if (middle < to) yield { offset: middle, length: to - middle, flags: after }
    },
    read: async (offset, into) => void content.subarray(offset).copy(into.fill(0)),
    write: async (offset, data) => void data.copy(content.subarray(offset)),
    writeZeroes: async (offset, length) => void content.subarray(offset, offset + length).fill(0),
    flush: async () => {},
    close() {},
  }
}

/** The real protocol and logs in this process, for disks with one chunk of invented data. */
export function createSimEngine(
  directory: string,
  layers: Pick<LayerPort, 'serve' | 'space'>,
  poolsOf: DiskAccess['poolsOf'],
): ReplicationEngine {
  const volumes = new Map<string, Buffer>()
  return createEngine(directory, {
    poolsOf,
    async openSource({ name, sizeBytes }, context) {
      const pattern = hash('shake128', name, { outputEncoding: 'buffer', outputLength: CHANGED_BYTES / 2 })
      return diskInMemory(Buffer.alloc(CHUNK_BYTES, pattern), sizeBytes, context)
    },
    async openVolume(volumeId, signal, mayUseReserve) {
      // For the refusals of the pool.
      await layers.serve(volumeId, signal, async () => {}, mayUseReserve)
      const content = volumes.get(volumeId) ?? Buffer.alloc(CHUNK_BYTES)
      volumes.set(volumeId, content)
      return { disk: diskInMemory(content, (await layers.space(volumeId)).sizeBytes), release: async () => {} }
    },
  })
}

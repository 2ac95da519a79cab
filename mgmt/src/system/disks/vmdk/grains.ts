import type { MessagePort } from 'node:worker_threads'
import { constants, deflateSync, zstdCompressSync } from 'node:zlib'
import { NbdClient } from '../../nbd/client.ts'
import { ALLOCATION } from '../../nbd/wire.ts'
import { GRAIN_BYTES, grainLength, putGrain } from './layout.ts'

/** A thread that reads parts of a disk, and turns them into grains. */

/** It divides the span of a table. */
export const BATCH_BYTES = 32 * GRAIN_BYTES

/** Whole grains within one such part of the disk. */
export interface Batch {
  offset: number
  length: number
}

export interface Grains {
  bytes: Uint8Array<ArrayBuffer>
  /** For each, its offset in the disk and in `bytes`. */
  places: [offset: number, at: number][]
}

const ZEROS = Buffer.alloc(GRAIN_BYTES)
const IN_ONE_PIECE = { chunkSize: GRAIN_BYTES + 1024 }
const QUICKLY = { ...IN_ONE_PIECE, params: { [constants.ZSTD_c_compressionLevel]: 1 } }

/** Deflate is slowest for data that it cannot compress. zstd recognises such data quickly. */
function deflated(grain: Buffer): Buffer {
  const isWorthIt = zstdCompressSync(grain, QUICKLY).length < grain.length * 0.97
  return deflateSync(grain, { ...IN_ONE_PIECE, level: isWorthIt ? 6 : 0 })
}

function grainsOf(data: Buffer, offset: number): Grains {
  const packed: [number, Buffer][] = []
  for (let at = 0; at < data.length; at += GRAIN_BYTES) {
    const grain = data.subarray(at, at + GRAIN_BYTES)
    if (!grain.equals(ZEROS)) packed.push([offset + at, deflated(grain)])
  }
  const bytes = Buffer.from(new ArrayBuffer(packed.reduce((sum, [, each]) => sum + grainLength(each), 0)))
  const places: Grains['places'] = []
  let at = 0
  for (const [grainOffset, each] of packed) {
    places.push([grainOffset, at])
    at += putGrain(bytes, at, grainOffset, each)
  }
  return { bytes, places }
}

export const openDisk = (socket: string): Promise<NbdClient> =>
  NbdClient.open(socket, '', ALLOCATION, new AbortController().signal)

/** Responds to each batch with its grains, in order. An error ends the thread. */
export function serveBatches(port: MessagePort, socket: string): void {
  const buffer = Buffer.allocUnsafe(BATCH_BYTES)
  let ready = openDisk(socket)
  port.on('message', ({ offset, length }: Batch) => {
    ready = ready.then(async disk => {
      // The last grain may reach beyond the end of the disk.
      const there = Math.min(length, disk.sizeBytes - offset)
      await disk.read(offset, buffer.subarray(0, there))
      const grains = grainsOf(buffer.fill(0, there, length).subarray(0, length), offset)
      port.postMessage(grains, [grains.bytes.buffer])
      return disk
    })
  })
}

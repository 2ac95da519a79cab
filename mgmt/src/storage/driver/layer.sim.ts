import { setTimeout as delay } from 'node:timers/promises'
import * as files from '../../system/files/files.ts'
import type { DiskFile, Layer } from '../storage.driver.ts'
import type { LayerTool } from './layer.files.ts'
import { chainOf } from './volume.files.ts'

const HEADER_BYTES = 104
const NAME_AT = 1024
const BACKING_FORMAT = 0xe2792aca

/** The beginning of a qcow2 file (QEMU, docs/interop/qcow2.txt), up to its backing file. */
export function layerHeader(base: DiskFile | undefined, sizeBytes: number): Buffer {
  const header = Buffer.alloc(NAME_AT * 2)
  header.write('QFI\xfb', 'latin1')
  header.writeUInt32BE(3, 4)
  header.writeUInt32BE(16, 20)
  header.writeBigUInt64BE(BigInt(sizeBytes), 24)
  header.writeUInt32BE(HEADER_BYTES, 100)
  if (base === undefined) return header
  header.writeBigUInt64BE(BigInt(NAME_AT), 8)
  header.writeUInt32BE(header.write(base.path, NAME_AT), 16)
  header.writeUInt32BE(BACKING_FORMAT, HEADER_BYTES)
  header.writeUInt32BE(header.write(base.format, HEADER_BYTES + 8), HEADER_BYTES + 4)
  return header
}

/** Position of the single byte that a simulated disk stores; 0 means that it was never written. */
const CONTENT_AT = 64 * 1024

/** What was written to this layer itself. */
export const ownSimContent = async (path: string) => (await files.readAt(path, CONTENT_AT, 1))[0] ?? 0

/** What the guest reads: the content of the first layer that has any. */
export async function readSimDisk(path: string): Promise<number> {
  for (const each of (await chainOf({ path, format: 'qcow2' })).paths) {
    const content = await ownSimContent(each)
    if (content !== 0) return content
  }
  return 0
}

export async function writeSimDisk(path: string, content: number): Promise<void> {
  await files.writeAt(path, CONTENT_AT, Buffer.from([content]))
}

/** Writes the content that a guest reads in `from` into `to`. */
export async function copySimDisk(from: string, to: string): Promise<void> {
  await writeSimDisk(to, await readSimDisk(from))
}

/** Writes the content of `upper` into `lower`. */
export async function mergeSimDisk(upper: string, lower: string): Promise<void> {
  const content = await ownSimContent(upper)
  if (content !== 0) await writeSimDisk(lower, content)
}

export async function createSimLayer({ file, base }: Layer, sizeBytes: number): Promise<void> {
  await files.setLength(file.path, sizeBytes, 'wx')
  await files.writeAt(file.path, 0, layerHeader(base, sizeBytes))
}

/** Enlarges the disk of a running VM. */
export const growSimDisk = (path: string, sizeBytes: number): Promise<void> => files.setLength(path, sizeBytes, 'r+')

/** Layers with real headers and one byte of content; merging them takes a while. */
export function simLayerTool(stepMs = 0): LayerTool {
  const sizeOf = async ({ path }: DiskFile) => (await files.measure(path))?.sizeBytes ?? 0
  const build = async (file: DiskFile, base: DiskFile | undefined) =>
    await files.writeAt(file.path, 0, layerHeader(base, await sizeOf(file)))
  const takeTime = async (progress: (done: number, total: number) => void, signal: AbortSignal) => {
    for (let step = 1; step <= 10; step++) {
      await delay(stepMs, undefined, { signal })
      progress(step * 10, 100)
    }
  }
  return {
    sizeOf,
    async create(path, base, sizeBytes) {
      await files.setLength(path, sizeBytes, 'wx')
      await build({ path, format: 'qcow2' }, base)
    },
    async merge(upper, lower, progress, signal) {
      await mergeSimDisk(upper.path, lower.path)
      await takeTime(progress, signal)
    },
    async rebase(file, base, progress, signal) {
      await takeTime(progress, signal)
      const content = await readSimDisk(file.path)
      if (content !== 0) await writeSimDisk(file.path, content)
      await build(file, base)
    },
    renameBase: build,
  }
}

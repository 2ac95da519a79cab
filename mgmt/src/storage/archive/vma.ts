import { createHash } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import {
  BLOCK_BYTES,
  CLUSTER_BYTES,
  EXTENT_HEADER_BYTES,
  EXTENT_MARK,
  parseExtent,
  type VmaDevice,
  type VmaHeader,
} from '../content/vma.rules.ts'
import type { Piece } from '../storage.driver.ts'
import type { ReadForward } from './streams.ts'

const damaged = () => new ApiError('verification_failed', 'This Proxmox backup is damaged. Copy it again.')
const cutOff = () => new ApiError('verification_failed', 'This Proxmox backup is truncated. Copy it again.')

/** A header has an MD5 of itself, computed with zeros in its place. The data of the disks has no checksum. */
function isIntact(header: Buffer, at: number): boolean {
  const digest = createHash('md5').update(header.subarray(0, at)).update(new Uint8Array(16))
  return digest
    .update(header.subarray(at + 16))
    .digest()
    .equals(header.subarray(at, at + 16))
}

/**
 * The content of `devices`, in one pass over the backup; `file` is the index among them. Throws `verification_failed`
 * when a cluster is missing: backups list empty ones too, so that shows any truncation.
 */
export async function* piecesOfVma(
  read: ReadForward,
  { sizeBytes }: VmaHeader,
  devices: readonly VmaDevice[],
): AsyncGenerator<Piece> {
  const header = await read(0, sizeBytes)
  if (!isIntact(header, 32)) throw damaged()
  const uuid = Buffer.from(header.subarray(8, 24))
  const targets = new Map(devices.map(({ id, sizeBytes }, file) => [id, { file, sizeBytes, clusters: 0 }]))
  for (const { file, sizeBytes } of targets.values()) yield { file, position: sizeBytes, bytes: Buffer.alloc(0) }

  for (let at = sizeBytes; ;) {
    const extent = await read(at, EXTENT_HEADER_BYTES)
    if (extent.length === 0) break
    if (extent.length < EXTENT_HEADER_BYTES) throw cutOff()
    const isOurs = extent.toString('latin1', 0, 4) === EXTENT_MARK && uuid.equals(extent.subarray(8, 24))
    const { deviceIds, runs, dataBytes } = parseExtent(extent)
    if (!isOurs || !isIntact(extent, 24) || extent.readUInt16BE(6) * BLOCK_BYTES !== dataBytes) throw damaged()
    const data = await read(at + EXTENT_HEADER_BYTES, dataBytes)
    if (data.length < dataBytes) throw cutOff()
    at += EXTENT_HEADER_BYTES + dataBytes
    for (const id of deviceIds) {
      const target = targets.get(id)
      if (target !== undefined) target.clusters += 1
    }
    for (const { deviceId, position, offset, length } of runs) {
      const target = targets.get(deviceId)
      if (target === undefined) continue
      if (position + length > Math.ceil(target.sizeBytes / CLUSTER_BYTES) * CLUSTER_BYTES) throw damaged()
      // The last cluster is stored whole, even if the disk ends within it.
      const inside = Math.min(length, target.sizeBytes - position)
      if (inside > 0) yield { file: target.file, position, bytes: data.subarray(offset, offset + inside) }
    }
  }
  for (const { sizeBytes, clusters } of targets.values()) {
    const expected = Math.ceil(sizeBytes / CLUSTER_BYTES)
    if (clusters !== expected) throw clusters < expected ? cutOff() : damaged()
  }
}

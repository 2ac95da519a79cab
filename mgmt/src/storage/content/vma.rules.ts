import { type Bytes, type Inspection, read } from './bytes.rules.ts'

/**
 * Backups of Proxmox VE (`vma_spec.txt` of pve-qemu): a header with the configuration and the devices, then extents of
 * up to 59 clusters. A cluster of 64 KiB holds only those of its 16 blocks that are not zero.
 */

const VMA_MARK = 'VMA\0'
export const EXTENT_MARK = 'VMAE'
export const EXTENT_HEADER_BYTES = 512
export const BLOCK_BYTES = 4096
const BLOCKS = 16
export const CLUSTER_BYTES = BLOCKS * BLOCK_BYTES

const TABLES = { configNames: 2044, configData: 3068, devices: 4096, end: 12_288, entries: 256 }
/** Real headers hold two configuration files of at most 64 KiB. */
const MAX_HEADER_BYTES = 1024 * 1024
/** The number of a cluster has 32 bits. */
const MAX_DEVICE_BYTES = 2 ** 32 * CLUSTER_BYTES

export interface VmaDevice {
  id: number
  /** Such as `drive-scsi0`. */
  name: string
  sizeBytes: number
}

export interface VmaHeader {
  sizeBytes: number
  /** Configuration files by name, with their position in the archive. */
  files: { name: string; position: number; sizeBytes: number }[]
  devices: VmaDevice[]
}

/** Undefined when the header is truncated, invalid, or of an unknown version. */
export function* inspectVma(): Inspection<VmaHeader | undefined> {
  const fixed = yield* read(0, 60)
  const [blobs, sizeBytes] = [fixed.u32be(48), fixed.u32be(56)]
  if (fixed.u32be(4) !== 1 || blobs < TABLES.end || blobs > sizeBytes || sizeBytes > MAX_HEADER_BYTES) return undefined
  const header = yield* read(0, sizeBytes)
  if (header.length < sizeBytes) return undefined
  // Unlike all other numbers, and unlike what the specification says, the length of a blob is little-endian.
  const blob = (at: number) => {
    const position = blobs + header.u32be(at) + 2
    return { position, sizeBytes: header.u16le(position - 2) }
  }
  const nameAt = (at: number) => {
    const { position, sizeBytes: length } = blob(at)
    return header.text(position, Math.min(length, 256)).replace(/\0.*/s, '')
  }
  const used = (table: number, entryBytes: number) =>
    Array.from({ length: TABLES.entries }, (_, id) => ({ id, at: table + id * entryBytes })).filter(
      ({ at }) => header.u32be(at) !== 0,
    )
  const devices = used(TABLES.devices, 32).map(({ id, at }) => ({
    id,
    name: nameAt(at),
    sizeBytes: Number(header.u64be(at + 8)),
  }))
  if (devices.some(device => device.sizeBytes > MAX_DEVICE_BYTES)) return undefined
  return {
    sizeBytes,
    files: used(TABLES.configNames, 4).map(({ id, at }) => ({ name: nameAt(at), ...blob(TABLES.configData + id * 4) })),
    devices,
  }
}

/** Consecutive blocks of a device, at `offset` in the data of their extent. */
export interface Run {
  deviceId: number
  position: number
  offset: number
  length: number
}

/** The content of an extent: the device of each cluster, and where its data belongs. */
export function parseExtent(header: Uint8Array): { deviceIds: number[]; runs: Run[]; dataBytes: number } {
  const view = new DataView(header.buffer, header.byteOffset, header.length)
  const deviceIds: number[] = []
  const runs: Run[] = []
  let offset = 0
  for (let at = 40; at < EXTENT_HEADER_BYTES; at += 8) {
    const [mask, deviceId] = [view.getUint16(at), view.getUint8(at + 3)]
    if (deviceId === 0) continue
    deviceIds.push(deviceId)
    for (let block = 0; mask >> block !== 0; block++) {
      if ((mask & (1 << block)) === 0) continue
      const position = view.getUint32(at + 4) * CLUSTER_BYTES + block * BLOCK_BYTES
      const last = runs.at(-1)
      if (last?.deviceId === deviceId && last.position + last.length === position) last.length += BLOCK_BYTES
      else runs.push({ deviceId, position, offset, length: BLOCK_BYTES })
      offset += BLOCK_BYTES
    }
  }
  return { deviceIds, runs, dataBytes: offset }
}

export const isVma = (head: Bytes): boolean => head.has(0, VMA_MARK)

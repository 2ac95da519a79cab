import { constants, crc32, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import type { z } from 'zod'
import { ApiError } from '../../../core/api/errors.ts'

/**
 * The stream between two hosts and the logs are sequences of frames. A header has the type (2 bytes), the disk (2), the
 * length (4) and offset (8) of a range, the size of the payload (4), and a CRC-32 of everything so far (4), which also
 * shows a frame that is missing or out of order.
 */

/** Stored in logs, and sent to other versions: append only. */
export const FRAME = {
  offer: 1,
  plan: 2,
  wantHashes: 3,
  hashes: 4,
  data: 5,
  compressed: 6,
  zeros: 7,
  end: 8,
  committed: 9,
  refusal: 10,
  heading: 11,
  note: 12,
  wantWindows: 13,
  windows: 14,
} as const

/** The unit of comparison, and the most that one frame changes. */
export const CHUNK_BYTES = 1024 ** 2
const HEADER_BYTES = 24
const CHECKSUM_AT = 20
const EMPTY: Buffer = Buffer.alloc(0)

export interface Frame {
  type: number
  /** Its position in the list of disks. */
  disk: number
  offset: number
  length: number
  payload: Buffer
}

export const damaged = (reason: string) =>
  new ApiError('verification_failed', `The replication data is damaged: ${reason}.`)

export const isDamage = (error: unknown): boolean => error instanceof ApiError && error.code === 'verification_failed'

export const frameOf = (type: number, fields: Partial<Frame> = {}): Frame => ({
  type,
  disk: 0,
  offset: 0,
  length: 0,
  payload: EMPTY,
  ...fields,
})

export const jsonFrame = (type: number, value: unknown): Frame =>
  frameOf(type, { payload: Buffer.from(JSON.stringify(value)) })

export function jsonIn<T>(frame: Frame, type: number, schema: z.ZodType<T>): T {
  if (frame.type !== type) throw damaged('a message is out of order')
  try {
    return schema.parse(JSON.parse(frame.payload.toString()))
  } catch {
    throw damaged('a message cannot be read')
  }
}

export function dataFrame(disk: number, offset: number, data: Buffer): Frame {
  const packed = zstdCompressSync(data, { params: { [constants.ZSTD_c_compressionLevel]: 1 } })
  const [type, payload] = packed.length < data.length ? [FRAME.compressed, packed] : [FRAME.data, data]
  return { type, disk, offset, length: data.length, payload }
}

function decompress({ payload, length }: Frame): Buffer {
  try {
    return zstdDecompressSync(payload, { maxOutputLength: length, params: { [constants.ZSTD_d_windowLogMax]: 21 } })
  } catch {
    throw damaged('a block cannot be decompressed')
  }
}

/** The new content of a frame's range; undefined for zeros. */
export function dataIn(frame: Frame): Buffer | undefined {
  const { type, length, payload } = frame
  if (length > CHUNK_BYTES || payload.length > length) throw damaged('a block is too long')
  if (type === FRAME.zeros && payload.length === 0) return undefined
  if (type !== FRAME.data && type !== FRAME.compressed) throw damaged('a message is out of order')
  const data = type === FRAME.data ? payload : decompress(frame)
  if (data.length !== length) throw damaged('a block is too short')
  return data
}

function checksumOf(header: Buffer, payload: Buffer, before: number): number {
  const ofHeader = crc32(header.subarray(0, CHECKSUM_AT), before)
  // zlib starts anew when it is given a null pointer, which an empty buffer can have.
  return payload.length === 0 ? ofHeader : crc32(payload, ofHeader)
}

/** Returns a function that encodes the next frame of a sequence. */
export function frameEncoder(): (frame: Frame) => Buffer {
  let checksum = 0
  return ({ type, disk, offset, length, payload }) => {
    const bytes = Buffer.allocUnsafe(HEADER_BYTES + payload.length)
    bytes.writeUInt16BE(type, 0)
    bytes.writeUInt16BE(disk, 2)
    bytes.writeUInt32BE(length, 4)
    bytes.writeBigUInt64BE(BigInt(offset), 8)
    bytes.writeUInt32BE(payload.length, 16)
    checksum = checksumOf(bytes, payload, checksum)
    bytes.writeUInt32BE(checksum, CHECKSUM_AT)
    payload.copy(bytes, HEADER_BYTES)
    return bytes
  }
}

/** Returns a function that reads the next frame. `more` throws at the end of its input. */
export function frameDecoder(more: () => Promise<Buffer>, maxPayloadBytes: number): () => Promise<Frame> {
  let checksum = 0
  let rest = EMPTY
  const take = async (length: number) => {
    const bytes = Buffer.allocUnsafe(length)
    for (let at = 0; at < length;) {
      if (rest.length === 0) rest = await more()
      const copied = rest.copy(bytes, at)
      rest = rest.subarray(copied)
      at += copied
    }
    return bytes
  }
  return async () => {
    const header = await take(HEADER_BYTES)
    if (header.readUInt32BE(16) > maxPayloadBytes) throw damaged('a message is too long')
    const payload = await take(header.readUInt32BE(16))
    checksum = checksumOf(header, payload, checksum)
    if (checksum !== header.readUInt32BE(CHECKSUM_AT)) throw damaged('a checksum is wrong')
    const range = { length: header.readUInt32BE(4), offset: Number(header.readBigUInt64BE(8)) }
    return { type: header.readUInt16BE(0), disk: header.readUInt16BE(2), ...range, payload }
  }
}

const SECTOR_BYTES = 512

/**
 * Returns a function that finds the disk of a frame. It admits only ranges within the disks that ascend without overlap,
 * so a sequence cannot be much larger than the disks.
 */
export function ascendingRanges<Disk extends { sizeBytes: number }>(disks: readonly Disk[]): (frame: Frame) => Disk {
  let last = { disk: 0, end: 0 }
  return ({ disk, offset, length }) => {
    const found = disks[disk]
    if (found === undefined || offset + length > found.sizeBytes) throw damaged('a block lies outside the disks')
    if (length === 0 || offset % SECTOR_BYTES !== 0) throw damaged('a block is not aligned')
    if (disk < last.disk || (disk === last.disk && offset < last.end)) throw damaged('a block is out of order')
    last = { disk, end: offset + length }
    return found
  }
}

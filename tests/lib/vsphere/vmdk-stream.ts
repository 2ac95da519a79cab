import { deflateSync } from 'node:zlib'
import type { DiskChunk } from '../../../mgmt/src/vmware/sources/source.driver.ts'

export const GRAIN_BYTES = 64 * 1024
const SECTOR = 512
const TABLE_ENTRIES = 512
const MARKER = { end: 0, table: 1, directory: 2, footer: 3, progress: 4 }

const inSectors = (...parts: Buffer[]) =>
  Buffer.concat(parts, Math.ceil(parts.reduce((sum, part) => sum + part.length, 0) / SECTOR) * SECTOR)

function header(sizeBytes: number, directorySector: number): Buffer {
  const sector = Buffer.alloc(SECTOR)
  sector.write('KDMV')
  const fields = { 4: 3, 8: 0x3_0001, 20: GRAIN_BYTES / SECTOR, 28: 1, 36: 1, 44: TABLE_ENTRIES, 64: 2, 77: 1 }
  for (const [at, value] of Object.entries(fields)) sector.writeUInt32LE(value, Number(at))
  sector.writeBigInt64LE(BigInt(sizeBytes / SECTOR), 12)
  sector.writeBigInt64LE(BigInt(directorySector), 56)
  sector.write('\n \r\n', 73)
  return sector
}

function metadata(type: number, content: Buffer = Buffer.alloc(0)): Buffer {
  const marker = Buffer.alloc(SECTOR)
  marker.writeUInt32LE(Math.ceil(content.length / SECTOR))
  marker.writeUInt32LE(type, 12)
  return inSectors(marker, content)
}

function grain({ offset, data }: DiskChunk): Buffer {
  const [marker, compressed] = [Buffer.alloc(12), deflateSync(data, { level: 1 })]
  marker.writeBigInt64LE(BigInt(offset / SECTOR))
  marker.writeUInt32LE(compressed.length, 8)
  return inSectors(marker, compressed)
}

/** The records of a stream-optimised VMDK in VMware's order: each table follows its grains, and a footer comes last. */
export function* encodeVmdkStream(sizeBytes: number, grains: Iterable<DiskChunk>): Generator<Buffer> {
  const directory = Buffer.alloc(4 * Math.ceil(sizeBytes / GRAIN_BYTES / TABLE_ENTRIES))
  const table = Buffer.alloc(4 * TABLE_ENTRIES)
  let [sector, tableNumber] = [0, 0]
  const counted = (record: Buffer) => {
    sector += record.length / SECTOR
    return record
  }
  function* finishTable() {
    directory.writeUInt32LE(sector + 1, 4 * tableNumber)
    yield counted(metadata(MARKER.table, table))
    yield counted(metadata(MARKER.progress))
    table.fill(0)
  }

  const descriptor = `version=1\nCID=fffffffe\nparentCID=ffffffff\ncreateType="streamOptimized"\nRDONLY ${sizeBytes / SECTOR} SPARSE "disk.vmdk"\n`
  yield counted(inSectors(header(sizeBytes, -1), Buffer.from(descriptor)))
  for (const chunk of grains) {
    const number = chunk.offset / GRAIN_BYTES
    if (Math.floor(number / TABLE_ENTRIES) !== tableNumber) yield* finishTable()
    tableNumber = Math.floor(number / TABLE_ENTRIES)
    table.writeUInt32LE(sector, 4 * (number % TABLE_ENTRIES))
    yield counted(grain(chunk))
  }
  yield* finishTable()
  yield metadata(MARKER.directory, directory)
  yield metadata(MARKER.footer, header(sizeBytes, sector + 1))
  yield metadata(MARKER.end)
}

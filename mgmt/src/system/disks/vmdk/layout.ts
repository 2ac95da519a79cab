import { randomBytes } from 'node:crypto'

/**
 * The parts of a stream-optimised VMDK file (VMware, "Virtual Disk Format 5.0"). It is written from front to back: the
 * header, compressed grains, a table after the grains that it lists, the directory of those tables, and the footer.
 */

export const SECTOR = 512
export const GRAIN_BYTES = 64 * 1024
const TABLE_ENTRIES = 512
/** The part of the disk that one table covers. */
export const TABLE_SPAN = TABLE_ENTRIES * GRAIN_BYTES
/** Tables have 32 bits for a sector of the file. */
export const MAX_FILE_BYTES = 2 ** 32 * SECTOR

const DESCRIPTOR_SECTORS = 20
const FLAGS = { checksNewlines: 1, compressed: 1 << 16, hasMarkers: 1 << 17 }
const DEFLATE = 1
const DIRECTORY_IN_FOOTER = 2n ** 64n - 1n
const MARKER = { table: 1, directory: 2, footer: 3 }
const GRAIN_HEAD_BYTES = 12

const padded = (bytes: number) => Math.ceil(bytes / SECTOR) * SECTOR

function header(sizeBytes: number, directorySector: bigint): Buffer {
  const sector = Buffer.alloc(SECTOR)
  sector.write('KDMV')
  sector.writeUInt32LE(3, 4)
  sector.writeUInt32LE(FLAGS.checksNewlines | FLAGS.compressed | FLAGS.hasMarkers, 8)
  sector.writeBigUInt64LE(BigInt(padded(sizeBytes) / SECTOR), 12)
  sector.writeBigUInt64LE(BigInt(GRAIN_BYTES / SECTOR), 20)
  sector.writeBigUInt64LE(1n, 28)
  sector.writeBigUInt64LE(BigInt(DESCRIPTOR_SECTORS), 36)
  sector.writeUInt32LE(TABLE_ENTRIES, 44)
  sector.writeBigUInt64LE(directorySector, 56)
  // Where the grains begin.
  sector.writeBigUInt64LE(BigInt(GRAIN_BYTES / SECTOR), 64)
  sector.write('\n \r\n', 73)
  sector.writeUInt16LE(DEFLATE, 77)
  return sector
}

const descriptor = (sectors: number) => `# Disk DescriptorFile
version=1
CID=${randomBytes(4).toString('hex')}
parentCID=ffffffff
createType="streamOptimized"

# Extent description
RW ${sectors} SPARSE "disk.vmdk"

# The Disk Data Base
#DDB

ddb.virtualHWVersion = "4"
ddb.geometry.cylinders = "${Math.floor(sectors / (16 * 63))}"
ddb.geometry.heads = "16"
ddb.geometry.sectors = "63"
ddb.adapterType = "ide"
ddb.toolsVersion = "2147483647"
`

/** All that precedes the first grain. */
export function beginning(sizeBytes: number): Buffer {
  const bytes = Buffer.alloc(GRAIN_BYTES)
  header(sizeBytes, DIRECTORY_IN_FOOTER).copy(bytes)
  bytes.write(descriptor(padded(sizeBytes) / SECTOR), SECTOR)
  return bytes
}

/** Writes the grain for `offset` of the disk at `at` of a buffer of zeros. Returns its length. */
export function putGrain(into: Buffer, at: number, offset: number, deflated: Buffer): number {
  into.writeBigUInt64LE(BigInt(offset / SECTOR), at)
  into.writeUInt32LE(deflated.length, at + 8)
  deflated.copy(into, at + GRAIN_HEAD_BYTES)
  return grainLength(deflated)
}

export const grainLength = (deflated: Buffer): number => padded(GRAIN_HEAD_BYTES + deflated.length)

function marked(type: number, content: Buffer): Buffer {
  const marker = Buffer.alloc(SECTOR)
  marker.writeBigUInt64LE(BigInt(content.length / SECTOR))
  marker.writeUInt32LE(type, 12)
  return Buffer.concat([marker, content])
}

/** Notes where the grains are. Positions are bytes of the file. A table without grains is left out. */
export class Tables {
  readonly #sizeBytes: number
  readonly #directory: Buffer
  #open: { index: number; entries: Buffer } | undefined

  constructor(sizeBytes: number) {
    this.#sizeBytes = sizeBytes
    this.#directory = Buffer.alloc(padded(Math.ceil(sizeBytes / TABLE_SPAN) * 4))
  }

  add(offset: number, position: number): void {
    this.#open ??= { index: Math.floor(offset / TABLE_SPAN), entries: Buffer.alloc(TABLE_ENTRIES * 4) }
    this.#open.entries.writeUInt32LE(position / SECTOR, ((offset % TABLE_SPAN) / GRAIN_BYTES) * 4)
  }

  /** What has to be written at `position` before a grain for `offset` can follow: the previous table, or nothing. */
  before(offset: number, position: number): Buffer {
    const open = this.#open
    if (open === undefined || open.index === Math.floor(offset / TABLE_SPAN)) return Buffer.alloc(0)
    this.#open = undefined
    this.#directory.writeUInt32LE(position / SECTOR + 1, open.index * 4)
    return marked(MARKER.table, open.entries)
  }

  /** The rest of the file. A sector of zeros marks its end. */
  end(position: number): Buffer {
    const table = this.before(Number.POSITIVE_INFINITY, position)
    const footer = header(this.#sizeBytes, BigInt((position + table.length) / SECTOR + 1))
    const directory = marked(MARKER.directory, this.#directory)
    return Buffer.concat([table, directory, marked(MARKER.footer, footer), Buffer.alloc(SECTOR)])
  }
}

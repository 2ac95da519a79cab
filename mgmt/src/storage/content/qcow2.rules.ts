import { type Bytes, type Inspection, read } from './bytes.rules.ts'
import { type Refused, unknownDisk, unusable } from './refused.rules.ts'

/** Fields of the header of a qcow2 file (QEMU, docs/interop/qcow2.txt). */
export interface Qcow2 {
  virtualSizeBytes: number
  /** It has a backing file or an external data file. */
  refersToOtherFiles: boolean
  /** Its reference counts are outdated: it was copied while a VM used it, or that VM's host lost power. */
  isDirty: boolean
}

export const QCOW_MARK = 'QFI\xfb'
const V3_HEADER_BYTES = 80
const V2_HEADER_BYTES = 72
const INCOMPATIBLE = { dirty: 1n, corrupt: 2n, externalData: 4n, compression: 8n, extendedL2: 16n }
const KNOWN_BITS = Object.values(INCOMPATIBLE).reduce((all, bit) => all | bit, 0n)
/** The largest disk that QEMU's qcow2 driver and this product create: 64 TiB. */
const MAX_VIRTUAL_BYTES = 2n ** 46n

/** Parses the header; a refusal says why the file cannot be used. */
export function parseQcow2(head: Bytes): Qcow2 | Refused {
  const version = head.u32be(4)
  if (version === 1) return unknownDisk('QCOW version 1 disk')
  if (version !== 2 && version !== 3) return unusable('This qcow2 file has an unknown format version.')
  if (head.length < (version === 3 ? V3_HEADER_BYTES : V2_HEADER_BYTES))
    return unusable('This qcow2 file is truncated.')
  const size = head.u64be(24)
  if (size === 0n || size > MAX_VIRTUAL_BYTES) return unusable('This qcow2 file declares an invalid disk size.')
  if (head.u32be(32) !== 0) {
    return unusable('This qcow2 file is encrypted. Decrypt it with "qemu-img convert -O qcow2" and upload the result.')
  }
  const bits = version === 3 ? head.u64be(72) : 0n
  if ((bits & ~KNOWN_BITS) !== 0n) return unusable('This qcow2 file uses an unsupported feature.')
  if ((bits & INCOMPATIBLE.corrupt) !== 0n) {
    return unusable(
      'This qcow2 file is marked as corrupt. Repair it with "qemu-img check -r all" and check its content.',
    )
  }
  return {
    virtualSizeBytes: Number(size),
    refersToOtherFiles: head.u64be(8) !== 0n || (bits & INCOMPATIBLE.externalData) !== 0n,
    isDirty: (bits & INCOMPATIBLE.dirty) !== 0n,
  }
}

export function* isDirtyQcow2(): Inspection<boolean> {
  const header = parseQcow2(yield* read(0, V3_HEADER_BYTES))
  return 'isDirty' in header && header.isDirty
}

/** The high and low halves of the entries of an L1 or L2 table that are in use, with their indexes. */
function* entriesIn(table: Uint8Array): Generator<{ index: number; high: number; low: number }> {
  const view = new DataView(table.buffer, table.byteOffset, table.length)
  for (let at = 0; at + 8 <= table.length; at += 8) {
    const entry = { index: at / 8, high: view.getUint32(at), low: view.getUint32(at + 4) }
    if (entry.high !== 0 || entry.low !== 0) yield entry
  }
}

const COMPRESSED = 1 << 30
const ZEROS = 1
const positionOf = ({ high, low }: { high: number; low: number }) => (high & 0xffffff) * 2 ** 32 + low - (low % 512)

/** Whether a file that has passed `qemu-img check` ends within its data. That check allows for almost a whole cluster. */
export function* endsWithinData(sizeBytes: number): Inspection<boolean> {
  const head = yield* read(0, V3_HEADER_BYTES)
  // With subclusters, a file may rightly end within a cluster.
  if (head.u32be(4) === 3 && (head.u64be(72) & INCOMPATIBLE.extendedL2) !== 0n) return false
  const clusterBytes = 2 ** head.u32be(20)
  const diskBytes = Number(head.u64be(24))
  // The entry of a compressed cluster has its position and, above that, the number of sectors after its first.
  const sectorsUnit = 2 ** (38 - head.u32be(20))
  const tables = (yield* read(Number(head.u64be(40)), Math.min(head.u32be(36) * 8, sizeBytes))).raw
  for (const table of entriesIn(tables)) {
    const clusters = (yield* read(positionOf(table), Math.min(clusterBytes, sizeBytes))).raw
    if (clusters.length < clusterBytes) return true
    for (const { index, high, low } of entriesIn(clusters)) {
      if ((high & COMPRESSED) !== 0) {
        const moreSectors = Math.floor((high % COMPRESSED) / sectorsUnit)
        if (positionOf({ high: high % sectorsUnit, low }) + moreSectors * 512 >= sizeBytes) return true
      } else if ((low & ZEROS) === 0) {
        const used = Math.min(clusterBytes, diskBytes - ((table.index * clusterBytes) / 8 + index) * clusterBytes)
        if (positionOf({ high, low }) + used > sizeBytes) return true
      }
    }
  }
  return false
}

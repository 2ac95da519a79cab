import { type Bytes, type Inspection, read } from './bytes.rules.ts'
import { type Refused, unusable } from './refused.rules.ts'

/** A disk of another product, which is converted after the upload. */
export interface ForeignDisk {
  kind: 'disk'
  format: 'vmdk' | 'vhd' | 'vhdx' | 'vdi'
}

const SECTOR = 512
const MAX_DESCRIPTOR_BYTES = 64 * 1024

const needsOthers = (name: string) =>
  unusable(
    `This ${name} is a snapshot and contains only changes. Merge it into its parent disk, or export the whole VM.`,
  )

const SPLIT = unusable('This is one part of a split VMware disk (VMDK). Export the VM as OVA, or join the parts first.')

/**
 * VMware's sparse extent ("Virtual Disk Format 5.0"): the embedded descriptor names the parent, if any. Without a
 * capacity, QEMU would open the files that the descriptor names.
 */
function* inspectVmdk(head: Bytes): Inspection<ForeignDisk | Refused> {
  const [position, length] = [Number(head.u64le(28)) * SECTOR, Number(head.u64le(36)) * SECTOR]
  if (head.u64le(12) === 0n || position === 0) return SPLIT
  const descriptor = yield* read(position, Math.min(length, MAX_DESCRIPTOR_BYTES))
  const lines = descriptor
    .text(0, descriptor.length)
    .split(/[\0\r\n]+/)
    .map(line => line.trim())
  if (lines.some(line => /^(parentFileNameHint|parentCID\s*=(?!\s*f{8}\b))/i.test(line))) {
    return needsOthers('VMware disk (VMDK)')
  }
  // The parts of a split disk have room for a descriptor, but it is in a separate file.
  const isEmpty = descriptor.length > 0 && lines.every(line => line === '')
  const extents = lines.filter(line => /^(RW|RDONLY) /.test(line))
  return isEmpty || extents.length > 1 ? SPLIT : { kind: 'disk', format: 'vmdk' }
}

/** Snapshots of ESXi: vmfsSparse, and SEsparse from version 6.5 on. */
const VMDK_SNAPSHOTS = ['COWD', '\xbe\xba\xfe\xca\0\0\0\0']

/** MS-VHDX: the region table leads to the metadata, whose file parameters say whether there is a parent. */
const VHDX = {
  regionTable: 192 * 1024,
  tableBytes: 64 * 1024,
  entryBytes: 32,
  metadataRegion: '\x06\xa2\x7c\x8b\x90\x47\x9a\x4b',
  fileParameters: '\x37\x67\xa1\xca\x36\xfa\x43\x4d',
  hasParent: 2,
}

function entryOf(table: Bytes, first: number, guid: string): number | undefined {
  for (let at = first; at < table.length; at += VHDX.entryBytes) if (table.has(at, guid)) return at
  return undefined
}

function* inspectVhdx(sizeBytes: number): Inspection<ForeignDisk | Refused> {
  const disk = { kind: 'disk', format: 'vhdx' } as const
  const regions = yield* read(VHDX.regionTable, VHDX.tableBytes)
  const region = entryOf(regions, 16, VHDX.metadataRegion)
  if (region === undefined) return disk
  const position = Math.min(Number(regions.u64le(region + 16)), sizeBytes)
  const metadata = yield* read(position, VHDX.tableBytes)
  const item = entryOf(metadata, 32, VHDX.fileParameters)
  if (item === undefined) return disk
  const parameters = yield* read(position + metadata.u32le(item + 16), 8)
  return (parameters.u32le(4) & VHDX.hasParent) === 0 ? disk : needsOthers('Hyper-V disk (VHDX)')
}

const VHD = 'conectix'
const VHD_DIFFERENCING = 4
const vhd = (footer: Bytes): ForeignDisk | Refused =>
  footer.u32be(60) === VHD_DIFFERENCING ? needsOthers('Hyper-V disk (VHD)') : { kind: 'disk', format: 'vhd' }

/** Dynamic and fixed. */
const VDI_WHOLE = [1, 2]
function vdi(head: Bytes, sizeBytes: number): ForeignDisk | Refused {
  if (!VDI_WHOLE.includes(head.u32le(76))) return needsOthers('VirtualBox disk (VDI)')
  // Offset, size and number of the blocks: QEMU does not notice when some are missing.
  const end = head.u32le(344) + head.u32le(376) * head.u32le(388)
  return end > sizeBytes
    ? unusable('This VirtualBox disk (VDI) is truncated. Copy it again.')
    : { kind: 'disk', format: 'vdi' }
}

/** A disk of another product, by its first and last bytes; undefined for other files. */
export function* inspectForeignDisk(
  head: Bytes,
  tail: Bytes,
  sizeBytes: number,
): Inspection<ForeignDisk | Refused | undefined> {
  if (head.has(0, 'KDMV')) return yield* inspectVmdk(head)
  if (VMDK_SNAPSHOTS.some(mark => head.has(0, mark))) return needsOthers('VMware disk (VMDK)')
  // A dynamic VHD begins with a copy of its last sector, a fixed one has only that.
  if (head.has(0, VHD)) return vhd(head)
  if (tail.has(0, VHD)) return vhd(tail)
  if (head.has(0, 'vhdxfile')) return yield* inspectVhdx(sizeBytes)
  return head.has(0x40, '\x7f\x10\xda\xbe') ? vdi(head, sizeBytes) : undefined
}

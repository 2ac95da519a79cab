import type { BootFirmware } from '../storage.schema.ts'
import { type Inspection, read } from './bytes.rules.ts'
import { hasBootSignature, inspectPartitions, type PartitionTable } from './partitions.rules.ts'

const ESP = ['ef', 'c12a7328-f81f-11d2-ba4b-00a0c93ec93b']
/** Partition types that Windows uses for FAT, where UEFI looks for a boot loader too. */
const MAYBE_FAT = ['01', '04', '06', '0b', '0c', '0e', 'ebd0a0a2-b9e5-4433-87c0-68b6b72699c7']
/** Partitions with the boot loader of GRUB or FreeBSD for BIOS on a GPT disk. */
const BIOS_BOOT = ['21686148-6449-6e6f-744e-656564454649', '83bd6b9d-7f41-11dc-be0b-001560b84f0f']

const DIRECTORY_ENTRY = 32
const IS_DIRECTORY = 0x10

/** True when a FAT file system starts at `position` and contains the directory EFI (Microsoft's fatgen103). */
function* hasEfiDirectory(position: number): Inspection<boolean> {
  const sector = yield* read(position, 512)
  const sectorBytes = sector.u16le(11)
  const isFat = hasBootSignature(sector) && sectorBytes >= 512 && (sector.has(54, 'FAT1') || sector.has(82, 'FAT32'))
  if (!isFat) return false
  const fatSectors = sector.u16le(22) || sector.u32le(36)
  const firstData = sector.u16le(14) + sector.u8(16) * fatSectors
  // FAT12 and FAT16 have the root directory before the first cluster. FAT32 has it in a cluster, usually the first one,
  // number 2.
  const cluster = sector.has(82, 'FAT32') ? sector.u32le(44) - 2 : 0
  const root = yield* read(position + (firstData + cluster * sector.u8(13)) * sectorBytes, 4096)
  for (let at = 0; at < root.length; at += DIRECTORY_ENTRY) {
    if (root.has(at, 'EFI        ') && (root.u8(at + 11) & IS_DIRECTORY) !== 0) return true
  }
  return false
}

function* startsByUefi(table: PartitionTable | undefined): Inspection<boolean> {
  const partitions = table?.partitions ?? []
  if (partitions.some(({ type }) => ESP.includes(type))) return true
  // A disk without partitions may be a single file system.
  const maybeFat = [{ type: '0c', position: 0 }, ...partitions].filter(({ type }) => MAYBE_FAT.includes(type))
  for (const { position } of maybeFat) if (yield* hasEfiDirectory(position)) return true
  return false
}

/**
 * Firmware types that can boot a disk, by its content. UEFI needs an EFI system partition, or another FAT file system
 * with the directory EFI. BIOS needs code in the first sector, and on a GPT disk a partition with the rest of the boot
 * loader.
 */
export function* inspectBootFirmware(): Inspection<BootFirmware[]> {
  const mbr = yield* read(0, 512)
  const table = yield* inspectPartitions(mbr)
  const hasCode = hasBootSignature(mbr) && mbr.isUsed(0, 440)
  const continues =
    table?.kind !== 'gpt' || table.partitions.some(({ type, isActive }) => isActive || BIOS_BOOT.includes(type))
  const firmware: BootFirmware[] = []
  if (yield* startsByUefi(table)) firmware.push('uefi')
  if (hasCode && continues) firmware.push('bios')
  return firmware
}

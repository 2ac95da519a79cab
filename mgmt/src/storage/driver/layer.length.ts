import { lengthen } from '../../system/files/fallocate.ts'
import * as files from '../../system/files/files.ts'
import type { DiskFile } from '../storage.driver.ts'

/**
 * XFS takes direct writes behind the end of a file one at a time, and a thin qcow2 file grows at its end. So such a file
 * is made as long as its disk can fill, which takes no space (ADR 226).
 */

const [MIB, TIB] = [2 ** 20, 2 ** 40]
/** Where the header of qcow2 has the size of the disk, in 64 bits. */
const SIZE_AT = 24

/** `qemu-img check` needs time and memory for the whole length, so that stays within 2 TiB of the data. */
export function lengthFor(diskBytes: number, allocatedBytes: number): number {
  const withTables = (Math.ceil((diskBytes * 1.001) / MIB) + 16) * MIB
  return Math.min(withTables, (Math.floor(allocatedBytes / TIB) + 2) * TIB)
}

/** Without `isNew`, a VM may be writing to the file. */
export async function makeLong({ path, format }: DiskFile, { isNew = false } = {}): Promise<void> {
  const size = await files.measure(path)
  if (format !== 'qcow2' || size === undefined || !(await files.isOnXfs(path))) return
  const diskBytes = Number((await files.readAt(path, SIZE_AT, 8)).readBigUInt64BE())
  const length = lengthFor(diskBytes, size.allocatedBytes)
  // A thick file has its length already.
  if (size.sizeBytes >= length || size.allocatedBytes >= diskBytes) return
  await (isNew ? files.setLength(path, length, 'r+') : lengthen(path, length))
}

/** Whether `makeLong` has left a hole at the end of a file. QEMU then refuses to allocate space in advance. */
export async function isLong(path: string): Promise<boolean> {
  const { sizeBytes = 0, allocatedBytes = 0 } = (await files.measure(path)) ?? {}
  return sizeBytes > allocatedBytes + 8 * MIB && (await files.isOnXfs(path))
}

import { join } from 'node:path'
import { newId } from '../../core/lib/id.ts'
import { canAllocate, lengthen } from '../../system/files/fallocate.ts'
import * as files from '../../system/files/files.ts'
import type { DiskFile } from '../storage.driver.ts'

/**
 * New writes behind the end of a file reach XFS and NFS one at a time, and a thin qcow2 file grows at its end. So such a
 * file is made as long as its disk can fill, which takes no space (ADR 226).
 */

const [MIB, TIB] = [2 ** 20, 2 ** 40]
/** Where the header of qcow2 has the size of the disk, in 64 bits. */
const SIZE_AT = 24

/** `qemu-img check` needs time and memory for the whole length, so that stays within 2 TiB of the data. */
export function lengthFor(diskBytes: number, allocatedBytes: number): number {
  const withTables = (Math.ceil((diskBytes * 1.001) / MIB) + 16) * MIB
  return Math.min(withTables, (Math.floor(allocatedBytes / TIB) + 2) * TIB)
}

/** For the files of the pool in `root`. */
export function layerLengths(root: string) {
  let keepsHoles: boolean | undefined
  const fileSystem = async () => {
    const type = await files.fileSystemOf(root)
    if (type !== 'nfs') return type
    // Some servers allocate the whole length of a file.
    keepsHoles ??= await files.keepsHoles(join(root, `.limiquantix-holes-${newId()}`))
    return keepsHoles ? type : undefined
  }

  return {
    /** Without `isNew`, a VM may be writing to the file. */
    async makeLong({ path, format }: DiskFile, { isNew = false } = {}): Promise<void> {
      const [size, type] = [await files.measure(path), await fileSystem()]
      if (format !== 'qcow2' || size === undefined || type === undefined) return
      const diskBytes = Number((await files.readAt(path, SIZE_AT, 8)).readBigUInt64BE())
      const length = lengthFor(diskBytes, size.allocatedBytes)
      // A thick file has its length already.
      if (size.sizeBytes >= length || size.allocatedBytes >= diskBytes) return
      if (isNew) await files.setLength(path, length, 'r+')
      else if (type === 'xfs' || (await canAllocate(path))) await lengthen(path, length)
    },

    /** Whether `makeLong` has left a hole at the end of a file. QEMU then refuses to allocate space in advance. */
    async isLong(path: string): Promise<boolean> {
      const { sizeBytes = 0, allocatedBytes = 0 } = (await files.measure(path)) ?? {}
      return sizeBytes > allocatedBytes + 8 * MIB && (await fileSystem()) !== undefined
    },
  }
}

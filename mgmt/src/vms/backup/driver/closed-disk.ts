import type { DiskSource } from '../../../backups/repository.port.ts'
import type { DiskFile } from '../../../storage/storage.port.ts'
import { storesBitmaps } from '../../../storage/tracking/checkpoint.rules.ts'
import { addBitmap, mergeBitmap, type TrackedLayer } from '../../../system/disks/qemu-img.bitmaps.ts'
import { type NbdServer, serveDisk } from '../../../system/disks/qemu-nbd.ts'

interface Tracking {
  /** The files with the changes that `source.bitmap` stands for, top first. */
  changed: readonly TrackedLayer[]
  /** The bitmap to begin, in a file that can store one. */
  checkpoint: string | undefined
}

/** Serves a disk that no VM has open. */
export async function serveClosedDisk(
  file: DiskFile,
  source: DiskSource,
  { changed, checkpoint }: Tracking,
): Promise<NbdServer> {
  // qemu-nbd exports only the topmost bitmap of a name.
  if (source.bitmap) for (const lower of changed.slice(1)) await mergeBitmap(file.path, source.bitmap, lower.name)
  if (checkpoint !== undefined && storesBitmaps({ file })) await addBitmap(file.path, checkpoint)
  return await serveDisk(file, source)
}

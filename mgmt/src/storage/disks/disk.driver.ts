import type { Disk } from './disk.rules.ts'
import type { HostDisk } from './disk.schema.ts'

/** The disks of this host. */
export interface DiskDriver {
  /** All whole disks as they are now. */
  list(): Promise<Disk[]>
  health(disk: Disk): Promise<HostDisk['health']>
  /** File system of a pool on the disk itself, as it is now; null when there is none. */
  poolOn(disk: Disk): Promise<{ uuid: string; label: string } | null>
  /** Removes the owner from the label of that file system. */
  release(disk: Disk): Promise<void>
  /** The label of its file system or LUKS header; may be empty. */
  labelOf(disk: Disk): Promise<string>
  /** The RAID array that it is a member of. */
  arrayOf(disk: Disk): Promise<{ arrayUuid: string; label: string }>
  /** Erases all signatures on a disk, so that it is blank. Rejects when it is in use. */
  wipe(disk: Disk): Promise<void>
}

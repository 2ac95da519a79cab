import type { Disk } from '../../storage/disks/disk.rules.ts'

/** The USB drives of this host. One for backups is a single file system, and is named by the id of that. */
export interface DriveDriver {
  /** `drive` is null for a disk that is not formatted for backups. */
  disks(): Promise<{ disk: Disk; drive: string | null }[]>
  /** Erases the disk. */
  format(disk: Disk, drive: string, signal: AbortSignal): Promise<void>
  /** Starts no program. */
  isConnected(drive: string): Promise<boolean>
  /** Mounts it if necessary, and returns its path. */
  mount(drive: string): Promise<string>
  /** Unmounts all others. */
  keepOnly(drives: readonly string[]): Promise<void>
  /** Writes everything to it, and detaches it until it is plugged in again. Throws `in_use`. */
  eject(drive: string): Promise<void>
}

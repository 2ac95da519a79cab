import type { HostDisk } from './disk.schema.ts'

export interface DiskPort {
  /** Throws `not_found`. */
  list(hostId: string): Promise<HostDisk[]>
}

import type { NfsSource } from '../../storage/types/nfs/source.schema.ts'
import type { SmbBackupAccess } from './target.schema.ts'

export type MountSource = NfsSource | SmbBackupAccess

/** The NFS exports and SMB shares of backup targets. Unlike that of a pool, one may be used by several installations. */
export interface MountDriver {
  /**
   * Mounts it if necessary, and returns its path. Throws `unavailable` with the reason. `isTest` is for what a user has
   * just entered: its login is tried even if it is mounted, or was rejected before.
   */
  mount(source: MountSource, options: { readOnly: boolean; isTest: boolean }): Promise<string>
  /** Unmounts all others. */
  keepOnly(sources: readonly MountSource[]): Promise<void>
  /** Unmounts those whose password the server no longer accepts. Called every few seconds. */
  dropExpired(shares: readonly SmbBackupAccess[]): Promise<void>
}

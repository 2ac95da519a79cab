import type { Backup } from './catalog/backup.schema.ts'
import type { BackupEngine, Repository } from './engine/engine.driver.ts'

export type { BackupResult, DiskSource, ExportProblems, ExportRequest } from './engine/engine.driver.ts'

/** The repositories of the backup targets, for the feature whose data they hold. */
export interface RepositoryPort {
  readonly engine: Pick<
    BackupEngine,
    'backup' | 'readFiles' | 'startExport' | 'exportProblems' | 'stopExport' | 'exports'
  >
  /**
   * The repository that a target leads to now, on this host. It only reads the store, so it can be called before the
   * feature has started. Throws `not_found`, or `unavailable`.
   */
  open(targetId: string): Promise<{ repository: Repository; repositoryId: string }>
  /** Whether only one host can reach a target: it is in a local pool, or on USB drives. */
  isLocal(targetId: string): Promise<boolean>
  /** Marks a backup as damaged, and keeps new backups from relying on these packs. */
  noteUnreadable(targetId: string, packs: readonly string[], backupId: string): Promise<void>
}

export interface CatalogPort {
  /** The backups on a target. With `reread`, also those that another installation has just written. */
  backupsOn(targetId: string, options: { reread: boolean }): Promise<{ targetName: string; backups: Backup[] }>
}

import { ApiError } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import type { Ports } from '../feature.ts'
import type { BackupStore } from './backup.store.ts'
import type { BackupEngine } from './engine/engine.driver.ts'
import type { Ledger } from './ledger/ledger.ts'
import type { Repositories } from './targets/repositories.ts'

/** What the parts of this feature share. */
export interface BackupContext {
  readonly core: Core
  readonly ports: Pick<
    Ports,
    'vmBackups' | 'peers' | 'cluster' | 'hosts' | 'maintenance' | 'storage' | 'supportData' | 'restorers' | 'reports'
  >
  readonly store: BackupStore
  readonly engine: BackupEngine
  readonly repositories: Repositories
  readonly ledger: Ledger
  /** Aborted when the service stops. */
  readonly closing: AbortSignal
  /** The first pause before a busy VM or repository is tried again. */
  readonly retryMs: number
}

/** Not `system`, whose failed tasks raise alerts of their own: those of backups resolve with the next success. */
export const BY_SCHEDULE = { name: 'backup schedule' }

const MAX_MESSAGE = 500

/** What users are told about a failure. */
export function messageOf({ core, closing }: BackupContext, error: unknown): string {
  if (error instanceof ApiError) return error.message.slice(0, MAX_MESSAGE)
  if (!closing.aborted) core.log.warn({ err: error }, 'a backup operation failed')
  return 'An unexpected error occurred. See the logs of the host.'
}

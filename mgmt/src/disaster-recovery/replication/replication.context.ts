import { ApiError } from '../../core/api/errors.ts'
import type { StandbyContext } from '../standby/standby.context.ts'
import type { ReplicationEngine } from './engine/engine.driver.ts'
import type { ProgressStore } from './replication.store.ts'

/** Shared by the source's side and the target's. */
export interface ReplicationContext extends StandbyContext {
  readonly engine: ReplicationEngine
  readonly progress: ProgressStore
}

const MAX_MESSAGE = 500

/** The text to store for users. Any other error than an `ApiError` is logged instead. */
export function explain({ core }: Pick<ReplicationContext, 'core'>, error: unknown): string {
  if (error instanceof ApiError) return error.message.slice(0, MAX_MESSAGE)
  core.log.warn({ err: error }, 'a replica was not updated')
  return 'An unexpected error occurred. See the logs of the host.'
}

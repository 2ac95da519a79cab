import type { Requestor } from '../../core/api/ports.ts'
import type { RollingRequest } from './rolling.schema.ts'

/** Rolling updates and restarts. */
export interface RollingPort {
  /** Throws `illegal_state` with what would block one now, apart from the update itself. */
  requireReady(): Promise<void>
  /** Restarts all hosts one after another; returns the id of the task. Throws `illegal_state` with the blockers. */
  begin(request: RollingRequest, requestor: Requestor): Promise<string>
}

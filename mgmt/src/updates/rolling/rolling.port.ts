import type { Requestor } from '../../core/api/ports.ts'
import type { RollingRequest } from './rolling.schema.ts'

/** Rolling updates and restarts. */
export interface RollingPort {
  /** Throws what `begin` would throw now for an update to `version`, apart from the problems of the update itself. */
  requireReady(version: string, choices: Omit<RollingRequest, 'update'>): Promise<void>
  /** Restarts all hosts one after another; returns the id of the task. Throws `illegal_state` with the blockers, and `would_lose`. */
  begin(request: RollingRequest, requestor: Requestor): Promise<string>
}

import { ApiError } from '../api/errors.ts'
import { remedyFor } from './level.rules.ts'
import type { LevelObstacle } from './level.schema.ts'

/**
 * The feature level of the cluster, or of a standalone host. Every host supports it, and none can roll back below it,
 * so data of this level is safe to store.
 */
export interface Level {
  current(): number
  /**
   * Throws `illegal_state` while the level is lower, naming the hosts to update or the update to confirm. `what` is the
   * subject of the message, in the singular: "A security group", "Setting a disk's serial number".
   */
  check(level: number, what: string): void
  /** Like `check`, before a write: it permanently records that the level is in use. */
  require(level: number, what: string): void
}

export function levelOf(current: () => number, obstacles: (level: number) => readonly LevelObstacle[]): Level {
  const check: Level['check'] = (level, what) => {
    if (current() >= level) return
    const hosts = obstacles(level)
    const message = `${what} requires feature level ${level}, and the current level is ${current()}. ${remedyFor(hosts)}`
    throw new ApiError('illegal_state', message, { details: { requiredLevel: level, level: current(), hosts } })
  }
  return { current, check, require: check }
}

/** The level below which this host does not roll back. */
export interface ConfirmedLevel {
  get(): number
  /** Raises it permanently, by default to `SUPPORTED_LEVEL`. Needs no quorum; the feature level follows when it can. */
  raise(level?: number): Promise<void>
}

import type { Logger } from 'pino'
import type { EventHub } from '../events/event-hub.ts'
import type { Level } from '../level/level.ts'
import type { MetricsArchive } from '../metrics/archive.ts'
import type { Parsers } from '../parsers/parser.ts'
import type { Ownership } from '../store/own.ts'
import type { Store } from '../store/store.ts'
import type { TaskEngine } from '../tasks/task-engine.ts'
import type { Workers } from '../workers/workers.ts'
import type { HostRoles } from './roles.ts'

/** Common dependencies of all services. */
export interface Core extends Ownership {
  /** Configuration that all hosts of a cluster share. */
  readonly store: Store
  /**
   * Configuration of this host alone, which has to be changed and repaired while no other host can be reached. It never
   * leaves the host. Without a cluster it is the same store.
   */
  readonly hostStore: Store
  readonly level: Level
  readonly roles: HostRoles
  readonly tasks: TaskEngine
  readonly workers: Workers
  readonly events: EventHub
  /** Parses what users send, outside of this process. */
  readonly parsers: Parsers
  readonly log: Logger
  /** The load of hosts and VMs over the last year. */
  readonly metrics: MetricsArchive
  readonly clock: RetentionClock
  /** The host that this service runs on. */
  readonly hostId: string
}

/** Whatever deletes by age asks this clock, so that a wrong date deletes nothing. */
export interface RetentionClock {
  /** `time` in Unix milliseconds, or an earlier one if the service has not run long enough for it to have come. */
  trusted(time: number): number
  /** By how many milliseconds the date has jumped, if it did so in the last day. */
  recentJump(): number | undefined
}

/**
 * A service that runs in the background. `start` is called once, in the order of `features.ts`, after interrupted tasks
 * were marked: it loads the records, removes resources in the phase `creating`, completes deletions, applies the
 * configuration to the machine, and starts to watch for changes. `close` stops what `start` began.
 */
export interface Service {
  start(): Promise<void>
  close(): Promise<void>
}

/** Who requested a change: shown in tasks and the audit log. */
export interface Requestor {
  readonly name: string
  /** The caller relies on a grant on a project, a folder or a VM. */
  readonly isMember?: boolean
  /** Why this host was selected, or which schedule acts: the first line in the log of the task. */
  readonly because?: string | undefined
}

/** Data for support bundles, one JSON file per name. It must be free of secrets. */
export type SupportData = Readonly<Record<string, (hostId: string) => unknown>>

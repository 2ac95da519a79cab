import type { Obstacle } from '../../core/api/obstacle.schema.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmMigrate, VmMoveOptions } from './migration.schema.ts'

/** What happens to a VM when its host is evacuated. */
export interface EvacuationPreview {
  id: string
  name: string
  /**
   * `moves`: it is live migrated; `restarts`: it is shut down, and starts there; `stays`: it is shut down
   * until the maintenance ends.
   */
  outcome: 'moves' | 'restarts' | 'stays'
  /** The target host. */
  hostName: string | null
  /** Why it cannot be live migrated: a sentence. */
  reason: string | null
  /** What has to be copied for a move, when only its host has some of its disks. */
  localDiskBytes: number | null
  /** The pool that these are copied to. */
  poolName: string | null
  /** What ties it to its host. An ISO is only listed when the target host has to copy it. */
  obstacles?: Obstacle[]
}

/** The VMs that maintenance mode has migrated away from a host. */
export interface VmReturnPort {
  /** Those that are on other hosts. `reason` says why one would stay there. */
  evacuated(hostId: string): Promise<{ id: string; name: string; hostName: string; reason: string | null }[]>
  /**
   * Migrates them back, without shutting any down. `isResumed`: an earlier service was interrupted while it did. Throws
   * `illegal_state` when a migration failed.
   */
  migrateBack(hostId: string, task: Pick<TaskContext, 'signal' | 'log' | 'progress'>, isResumed: boolean): Promise<void>
  /** They stay where they are. Never rejects. */
  forget(hostId: string): Promise<void>
}

/** Migration of this host's VMs, for load balancing and maintenance mode. */
export interface VmMovePort {
  /** Throws `illegal_state` with the reason when the VM cannot be migrated. */
  migrate(vmId: string, wanted: Partial<VmMigrate>, by: Requestor): Promise<Task>
  options(vmId: string): Promise<VmMoveOptions>
  readonly returns: VmReturnPort
}

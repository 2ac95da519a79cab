import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { VmMigrate, VmMoveOptions } from './migration.schema.ts'

/** What happens to a VM when its host is emptied. */
export interface VmOutlook {
  id: string
  name: string
  /**
   * `moves`: to another host, while it runs; `restarts`: it is shut down, and starts there; `stays`: it is shut down
   * until the maintenance ends.
   */
  outcome: 'moves' | 'restarts' | 'stays'
  /** The other host. */
  hostName: string | null
  /** Why it does not simply move: a sentence. */
  reason: string | null
  /** What has to be copied for a move, when only its host has some of its disks. */
  localDiskBytes: number | null
  /** The pool that these are copied to. */
  poolName: string | null
}

/** Moves of this host's VMs, for the host that balances the load. */
export interface VmMovePort {
  migrate(vmId: string, wanted: Partial<VmMigrate>, by: Requestor): Promise<Task>
  options(vmId: string): Promise<VmMoveOptions>
}

import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { StoredStandby } from '../standby/standby.kind.ts'
import type { Replication, ReplicationConfig } from './replication.schema.ts'

export interface NewReplication extends Partial<ReplicationConfig> {
  vmId: string
  /** A superseded VM at the target. It is deleted, and its disks become those of the standby. */
  seedVmId?: string | undefined
}

export type CycleWatcher = Pick<TaskContext, 'signal'> & Partial<Pick<TaskContext, 'progress'>>

/** The source's side of replication. A VM has at most one. */
export interface ReplicationPort {
  ofVm(vmId: string): Promise<Replication | undefined>
  /** Resolves when the target has created the standby, or has one to adopt, and throws its refusal. */
  create(wanted: NewReplication): Promise<Replication>
  /** Unless `keepsStandby` is set, the target learns that its standby is abandoned. Idempotent. */
  remove(id: string, options?: { keepsStandby?: boolean }): Promise<void>
  /**
   * On the host of the VM, also while the replication is paused: resolves when the target has committed a capture that
   * began after this call. It waits for the lock of the VM, so the caller must not have that. With `compares`, a comparison
   * of the whole disks comes first.
   */
  cycleNow(id: string, watcher: CycleWatcher, options?: { compares?: boolean }): Promise<void>
}

/** The target's side, for the tasks of standby VMs. All but `requestCycle` need the lock of the standby. */
export interface ReplicaPort {
  /** Applies the complete logs. Further ones are queued until the lock is released. */
  settle(standby: StoredStandby, signal: AbortSignal): Promise<void>
  /** Refuses further logs until the lock is released, and for good if a VM has the volumes by then. */
  seal(standby: StoredStandby): Promise<void>
  /** Deletes the logs. The volumes hold no valid state from then on. */
  discard(id: string): Promise<void>
  /** Has the source run a cycle, and waits for its end. */
  requestCycle(standby: StoredStandby, signal: AbortSignal): Promise<void>
}

import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { PointChoice, RecoveryPointList } from '../standby/points.schema.ts'
import type { Held, StoredStandby } from '../standby/standby.kind.ts'
import type { Commit } from './engine/engine.driver.ts'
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

/** The state that a test or a failover starts from. */
export interface ChosenPoint {
  /** Its volumes are the standby's own, which may hold another point. */
  held: Held
  /** Absent when no point was asked for, or the standby follows backups. */
  commit?: Commit
  isNewest: boolean
  keepsPoints: boolean
  /** The points are only kept because that is instant, so they must not hold up the failover. */
  isOptional?: boolean
  /** Its other points are lost by default, because keeping them would take a copy of the disks. */
  losesPoints?: boolean
}

/** The recovery points of a standby on this host. The calls with a task need its lock. */
export interface PointPort {
  list(standby: StoredStandby): Promise<RecoveryPointList>
  /** Changes nothing, and throws when there is no such point. */
  choose(standby: StoredStandby, choice: PointChoice): Promise<ChosenPoint>
  /** Throws `no_space` when the copies for a failover would not fit. */
  requireRoom(point: ChosenPoint): Promise<void>
  /** Brings overlays of the point's volumes to that point. */
  restore(
    standby: StoredStandby,
    point: ChosenPoint,
    copyOf: (diskId: string) => string,
    task: TaskContext,
  ): Promise<void>
  /** Returns the point on new volumes. They are deleted unless a VM has them when the lock is released. */
  copy(standby: StoredStandby, point: ChosenPoint, task: TaskContext): Promise<Held>
  /** Discards all later points. `settle` then takes the volumes back. */
  rewind(standby: StoredStandby, point: ChosenPoint, task: TaskContext): Promise<void>
}

/** The target's side, for the tasks of standby VMs. All but `requestCycle` need the lock of the standby. */
export interface ReplicaPort {
  readonly points: PointPort
  /** After its settings have changed: moves its volumes, and expires its points. Needs no lock, and never rejects. */
  reconfigure(standby: StoredStandby, requestor: string): Promise<void>
  /** Applies the complete logs. Further ones are queued until the lock is released. */
  settle(standby: StoredStandby, signal: AbortSignal): Promise<void>
  /** Refuses further logs until the lock is released, and for good if a VM has the volumes by then. */
  seal(standby: StoredStandby): Promise<void>
  /** Deletes the logs. The volumes hold no valid state from then on. */
  discard(id: string): Promise<void>
  /** Has the source run a cycle, and waits for its end. */
  requestCycle(standby: StoredStandby, signal: AbortSignal): Promise<void>
}

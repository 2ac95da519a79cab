import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { HeldSource, StoredStandby } from './standby.kind.ts'
import type { StandbyVmFailover } from './standby.schema.ts'

/** A backup on the target of a standby. */
export interface StandbyUpdate {
  backupId: string
  time: string
  /** The backup that the disks equal now, if the target still has it. */
  sinceId: string | undefined
  /** Undefined for a backup of an earlier version. */
  source: HeldSource | undefined
}

export interface StandbyTest {
  /** Of its task. */
  kind: string
  seconds: number
  /** Ends it early, without failing. */
  end: AbortSignal
}

/** The disks of this host's standby VMs, and the VMs that are made of them. A `task` must lock the standby. */
export interface StandbyPort {
  /** Throws unless this host can hold its disks. */
  check(standby: StoredStandby): Promise<void>
  /** Whether an interrupted task has left work for `settle`. */
  isUnsettled(standby: StoredStandby): Promise<boolean>
  /** Completes an update that was committed, and removes the remains of any other. Needs no target. */
  settle(standby: StoredStandby, task: TaskContext): Promise<void>
  /** After `settle`. However it ends, the standby has either its former state or the new one. */
  update(standby: StoredStandby, update: StandbyUpdate, task: TaskContext): Promise<void>
  /** Never rejects. */
  noteError(standby: StoredStandby, error: string | null): Promise<void>
  /** Starts a task that locks the standby, and runs a temporary VM on overlays of its disks. */
  startTest(standby: StoredStandby, test: StandbyTest, by: Requestor): Promise<{ task: Task; vmId: string }>
  /** Throws what `failOver` would refuse. */
  checkFailover(standby: StoredStandby, wanted: StandbyVmFailover): Promise<void>
  /** Gives its disks to a new VM, and deletes the standby. */
  failOver(standby: StoredStandby, wanted: StandbyVmFailover, by: Requestor, task: TaskContext): Promise<void>
  /** Deletes it with its disks. */
  remove(standby: StoredStandby, task: TaskContext): Promise<void>
}

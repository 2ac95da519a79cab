import type { Loss } from '../../core/loss/loss.schema.ts'
import type { Condition } from '../../core/store/store.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'

/** A fully created VM of this host. */
export interface OwnVm {
  readonly id: string
  readonly isOn: boolean
  /** An operation such as a reboot or a revert turns it off, and will start it again. */
  readonly isRestarting: boolean
  /** Why no other host would restart it now; null when it is protected. */
  whyUnprotected(): Promise<string | null>
}

/**
 * `unprotected`: it runs, and has lost its protection. `disputed`: a former cluster of this host may be running it.
 * `conflict`: a host has returned with another version of it. `held`: a pool names another holder of one of its disks.
 */
export type VmAtRisk = { readonly id: string; readonly name: string } & (
  | { readonly risk: 'unprotected'; readonly reason: string }
  | { readonly risk: 'disputed' }
  | { readonly risk: 'held'; readonly reason: string }
  | { readonly risk: 'conflict'; readonly hostName: string }
)

export interface FailoverPort {
  /** In the order in which they start. Throws `unavailable` while the hypervisor does not respond. */
  ownVms(): OwnVm[]
  /** VMs that have failed over to this host, and must be started here. */
  arriving(): Promise<string[]>
  /** The VMs among these that still belong to a host. */
  stillOn(hostId: string, vmIds: readonly string[]): { id: string; name: string }[]
  /** Forces a VM off. */
  end(vmId: string): Promise<void>
  /**
   * Recovers the VMs that this host ran before it failed or was isolated: restarts them, or cleans up after those that
   * have failed over to another host. Throws `unavailable` when it must be retried.
   */
  resume(vmIds: readonly string[]): Promise<void>
  /**
   * Reassigns a VM of a failed host to another host, which starts it after those of earlier calls that come first in
   * the start order. `fence` holds as long as the failed host has not returned. Resolves with the name of the new host,
   * or undefined when the VM was already reassigned. Throws `illegal_state` with the reason when that is not possible.
   */
  takeOver(vmId: string, failed: { id: string; name: string }, fence: Condition): Promise<string | undefined>
}

/** For the VMs of a host that has lost a shared pool. */
export interface LostStoragePort {
  /** Whether a VM is known to be off, without a task that could start it or write to its disks. */
  isIdle(vmId: string): boolean
  /** How many writes of a running VM a pool has completed. Undefined when its QEMU does not tell; never rejects. */
  completedWrites(vmId: string, poolId: string): Promise<number | undefined>
  /** Live migrates a VM to any other host. Rejects with the reason when that fails. */
  evacuate(vmId: string): Promise<void>
}

/** The host that would take a VM over, or why there is none. */
export interface PreviewedVm {
  readonly id: string
  readonly name: string
  readonly targetId: string | null
  readonly reason: string | null
}

export interface TakeOverPreviewPort {
  /** Where `takeOver` would restart these VMs, one after the other, if their hosts failed now, and all in `downIds`. */
  previewTakeOver(vmIds: readonly string[], downIds?: readonly string[]): Promise<PreviewedVm[]>
}

/** What becomes of the VMs of a failed host that is removed from the cluster. */
export interface Rescue {
  /** The VMs that no other host can take. */
  readonly losses: Loss[]
  /** Gives the others to other hosts, where they are off. Throws `illegal_state` unless that succeeds for all. */
  run(task: TaskContext): Promise<void>
}

export interface RescuePort {
  /** Throws `illegal_state` while any member reaches the host. Without `recovers`, all of its VMs are losses. */
  planRescue(hostId: string, recovers: boolean): Promise<Rescue>
}

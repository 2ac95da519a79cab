import type { MovingVm } from '../../cluster/placement/placement.port.ts'
import type { Condition } from '../../core/store/store.ts'

/** A VM of this host that is complete. */
export interface OwnVm {
  readonly id: string
  readonly revision: number
  readonly isOn: boolean
  /** Its user does not want it on another host. */
  readonly staysOff: boolean
  /** What it needs to run, and what keeps it on this host, apart from disks, images and networks: as text after "because". */
  describe(): { vm: MovingVm; bound: string | undefined }
}

export interface FailoverPort {
  /** In the order in which they start. Throws `unavailable` while the hypervisor does not respond. */
  ownVms(): OwnVm[]
  /** VMs that have to be started here, because another host has handed them over. */
  arriving(): Promise<string[]>
  /** Stores what other hosts need to start these VMs and only this one has. */
  keepStates(vmIds: readonly string[]): Promise<void>
  /** The VMs among these that still belong to a host. */
  stillOn(hostId: string, vmIds: readonly string[]): { id: string; name: string }[]
  /** Forces a VM off. */
  end(vmId: string): Promise<void>
  /**
   * Continues with VMs that this host ran before it failed or was cut off: starts them again, or removes what is left of
   * those that another host has taken over. Throws `unavailable` when it has to be tried again.
   */
  resume(vmIds: readonly string[]): Promise<void>
  /**
   * Gives a VM of a failed host to another one, which starts it. `fence` holds while the failed host has not returned.
   * Resolves with the name of the new host, or undefined when another one has taken it over. Throws `illegal_state`
   * with what stands against it.
   */
  takeOver(vmId: string, failed: { id: string; name: string }, fence: Condition): Promise<string | undefined>
}

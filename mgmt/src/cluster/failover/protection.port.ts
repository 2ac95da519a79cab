import type { VmState } from '../../model/vms/vm.schema.ts'

/** The protected VMs of a failed host that no other host can take, and the task that keeps trying. */
export interface Stranded {
  readonly host: { readonly id: string; readonly name: string }
  readonly taskId: string
  readonly vms: readonly { readonly name: string; readonly reason: string }[]
}

export interface ProtectionPort {
  /** The generation of the cluster; undefined while high availability is disabled. */
  activeGeneration(): number | undefined
  /** Whether high availability fences and tries to restart a VM of this host, and if not, why. Undefined while it is disabled. */
  protectionOf(vmId: string): { protected: boolean; reason: string | null } | undefined
  /** Why a VM must not start on this host now: another one may have taken it over. */
  whyNotHere(vmId: string): Promise<string | undefined>
}

/** What users are shown of a VM of this host. */
export interface ProtectionStatusPort {
  /** Like `protectionOf`, but a VM only counts as protected if its restart would succeed now. */
  statusOf(vmId: string): VmState['highAvailability']
  /** Whether the guard has paused it. The hypervisor does not know that. */
  isPaused(vmId: string): boolean
}

export interface SuspensionPort {
  /**
   * Keeps other hosts from taking over the VMs of this one, until the returned function is called. Throws `unavailable`
   * when they may not have learned of it. `during` follows "Failover is suspended during".
   */
  suspendFailover(during: string): Promise<() => void>
}

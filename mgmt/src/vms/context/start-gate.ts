import type { PlannedVm } from '../power/start.rules.ts'
import type { StoredVm } from '../vm.store.ts'

/** What high availability requires of the start of a VM. */
export interface StartGate {
  /**
   * Admission control, for a start that a user requests. Throws `illegal_state`; otherwise the VM counts as running
   * until the returned function is called.
   */
  admit(vm: StoredVm): Promise<() => void>
  /** The dry run of `admit`, as if `earlier` had been admitted. */
  checkAdmission(vm: PlannedVm, earlier: readonly PlannedVm[]): Promise<void>
  /** Throws `illegal_state` when a running VM with this config would take what resource pools have reserved. */
  checkReservations(vm: PlannedVm, earlier?: readonly PlannedVm[]): Promise<void>
  /** Surrounds each start but that of a test VM. Throws `illegal_state` when another host may have the VM by now. */
  starting(vmId: string, start: () => Promise<void>, isByUser: boolean): Promise<void>
  /** `later` while another host may have the VM; `never` for a VM that only a user may start. */
  mayAutostart(vmId: string): Promise<'now' | 'later' | 'never'>
}

/** What replication to another site requires of a start. */
export interface SiteGate extends Pick<StartGate, 'mayAutostart'> {
  /** Throws `illegal_state` when another site has taken the VM over, or is about to. */
  confirmStart(vmId: string): Promise<void>
}

export const withSiteGate = (gate: StartGate, site: (() => SiteGate) | undefined): StartGate => ({
  ...gate,
  async starting(vmId, start, isByUser) {
    // It may wait, so it comes before the claim of this host.
    await site?.().confirmStart(vmId)
    await gate.starting(vmId, start, isByUser)
  },
  async mayAutostart(vmId) {
    const when = (await site?.().mayAutostart(vmId)) ?? 'now'
    return when === 'now' ? await gate.mayAutostart(vmId) : when
  },
})

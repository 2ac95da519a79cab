import type { PlannedVm } from '../power/start.rules.ts'
import type { Vouch } from '../power/start.schema.ts'
import type { StoredVm } from '../vm.store.ts'

export interface Starting {
  /** A user has chosen Start, and so has decided between the versions of a VM that was changed on two sides. */
  isManual?: boolean | undefined
  /** It was running on this host until the same task turned it off. */
  isRestart?: boolean | undefined
  /** `vouch` has accepted the word of an administrator. */
  isVouched?: boolean | undefined
}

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
  /** Throws what `vouch` or `starting` would. With `isQuick`, only what is known, and what an administrator can overrule. */
  checkOwner(vmId: string, how: { vouch?: Vouch | undefined; isQuick?: boolean }): Promise<void>
  /** Claims the disks of a VM on the word of an administrator, before its start touches them. */
  vouch(vmId: string, vouch: Vouch): Promise<void>
  /** Surrounds each start but that of a test VM. Throws `illegal_state` when another host may have the VM by now. */
  starting(vmId: string, start: () => Promise<void>, how: Starting): Promise<void>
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
  async starting(vmId, start, how) {
    // It may wait, so it comes before the claim of this host.
    await site?.().confirmStart(vmId)
    await gate.starting(vmId, start, how)
  },
  async mayAutostart(vmId) {
    const when = (await site?.().mayAutostart(vmId)) ?? 'now'
    return when === 'now' ? await gate.mayAutostart(vmId) : when
  },
})

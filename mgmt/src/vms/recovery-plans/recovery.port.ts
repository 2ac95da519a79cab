import type { SiteGate } from '../context/start-gate.ts'

export interface RecoveryPort extends SiteGate {
  /** Throws unless that site has taken the VM over, and may turn it into its replica. */
  requireSuperseded(vmId: string, siteId: string | null): Promise<unknown>
}

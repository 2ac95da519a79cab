export interface ProtectionPort {
  /** The generation of the cluster; undefined while high availability is disabled. */
  activeGeneration(): number | undefined
  /** Whether a VM of this host is protected by high availability, and if not, why. Undefined while that is disabled. */
  protectionOf(vmId: string): { protected: boolean; reason: string | null } | undefined
  /** Why a VM must not start on this host now: another one may have taken it over. */
  whyNotHere(vmId: string): Promise<string | undefined>
}

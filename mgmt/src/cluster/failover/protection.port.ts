export interface ProtectionPort {
  /** Whether others start a VM of this host when it fails, and if not, why. Undefined while that is switched off. */
  protectionOf(vmId: string): { protected: boolean; reason: string | null } | undefined
  /** Why a VM must not start on this host now: another one may have taken it over. */
  whyNotHere(vmId: string): Promise<string | undefined>
}

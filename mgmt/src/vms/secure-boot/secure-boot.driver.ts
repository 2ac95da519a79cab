/** The certificates in the UEFI variables of VMs. Both methods throw `illegal_state` when these are damaged. */
export interface SecureBootDriver {
  /** The names of Microsoft's current certificates that a VM lacks. A VM that has never run gets them all. */
  missingCertificates(id: string): Promise<string[]>
  /** Adds them to a VM that is off, atomically, and keeps all its other variables. */
  addCertificates(id: string): Promise<void>
}

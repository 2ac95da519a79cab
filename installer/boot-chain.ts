/** How the firmware reaches the boot loader. The TPM measures the difference, also without Secure Boot (adr/0130). */
export type BootChain = 'shim' | 'direct'

export interface BootChainFacts {
  /** How the installer itself was booted. */
  medium: BootChain
  hasSecureBoot: boolean
  /** That of the installation that is being repaired, if its ESP was readable. */
  previous: BootChain | undefined
}

/**
 * A new installation boots like its medium, because the TPM is enrolled during that boot. A repaired one keeps its chain,
 * except with Secure Boot, where only the medium's is known to be accepted.
 */
export const chooseBootChain = ({ medium, hasSecureBoot, previous }: BootChainFacts): BootChain =>
  hasSecureBoot ? medium : (previous ?? medium)

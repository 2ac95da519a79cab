import type { HostSecurity } from './security.schema.ts'

type Facts = Pick<HostSecurity, 'tpm' | 'volumes'>
type Firmware = Pick<HostSecurity, 'secureBoot' | 'optionRoms'> & {
  system: Pick<HostSecurity['system'], 'signedBy' | 'enrolled' | 'shim'>
}

/** Whether the booted system was verified, and with which key. */
export function systemStateOf({ secureBoot, system }: Firmware): HostSecurity['system']['state'] {
  if (secureBoot !== 'on' || system.shim === 'not-validating') return 'unchecked'
  return system.enrolled || system.shim === 'enrolled' ? 'verified' : 'other-key'
}

/** True when the keys are enrolled but not yet in use. */
export const isRestartDue = ({ secureBoot, system }: Firmware): boolean => secureBoot === 'off' && system.enrolled

/** Why the Secure Boot keys cannot be enrolled; null when they can. */
export function whyNotEnrol(facts: Firmware): string | null {
  if (facts.system.signedBy === null) return 'This system is not signed.'
  const isComplete = facts.system.enrolled && facts.secureBoot !== 'setup'
  if (!isComplete && facts.optionRoms?.length) {
    return `These devices have option ROMs, which would no longer run, so the host could lose its boot disk or screen: ${facts.optionRoms.join(', ')}. Use the factory keys, or disable these option ROMs in the firmware setup.`
  }
  // Some keys may already be enrolled: setup mode ends with the last one.
  if (facts.secureBoot === 'setup') return null
  if (facts.system.enrolled) {
    return isRestartDue(facts)
      ? 'The keys are enrolled. They take effect at the next boot, unless Secure Boot is turned off in the firmware setup.'
      : 'The keys of this system are already enrolled in the firmware.'
  }
  if (facts.secureBoot === 'unsupported') return 'The firmware does not support Secure Boot.'
  return 'The firmware accepts new keys only in setup mode. Clear the Secure Boot keys in the firmware setup first.'
}

/** Whether the TPM can still unlock the volumes. */
export function tpmBindingOf({ volumes }: Pick<Facts, 'volumes'>): HostSecurity['tpmBinding'] {
  const bound = volumes.filter(({ keys }) => keys.includes('tpm'))
  if (bound.length === 0) return 'none'
  return bound.every(({ openedBy }) => openedBy === 'tpm') ? 'working' : 'broken'
}

export const isEncrypted = ({ volumes }: Pick<Facts, 'volumes'>): boolean => volumes.some(({ encrypted }) => encrypted)

const NOT_ENCRYPTED = 'Nothing on this host is encrypted. Encryption can only be set up during installation.'

/** Why the encryption cannot be bound to the TPM; null when it can. */
export function whyNotBind(facts: Facts): string | null {
  if (!isEncrypted(facts)) return NOT_ENCRYPTED
  return facts.tpm?.version === '2' ? null : 'This machine has no TPM 2.0. Enable it in the firmware.'
}

/** Why the recovery key cannot be renewed; null when it can. */
export const whyNotRenew = (facts: Facts): string | null => (isEncrypted(facts) ? null : NOT_ENCRYPTED)

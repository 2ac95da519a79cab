import type { HostSecurity } from '../../../../../mgmt/api-types.ts'

type Volume = HostSecurity['volumes'][number]
type Tone = 'ok' | 'warn' | 'bad' | 'neutral'

export const SECURE_BOOT: Record<HostSecurity['secureBoot'], { tone: Tone; label: string }> = {
  on: { tone: 'ok', label: 'On' },
  off: { tone: 'neutral', label: 'Off' },
  setup: { tone: 'neutral', label: 'Off, ready for keys' },
  unsupported: { tone: 'neutral', label: 'Not supported by the firmware' },
}

export const SYSTEM: Record<HostSecurity['system']['state'], { tone: Tone; label: string }> = {
  verified: { tone: 'ok', label: 'Verified' },
  'other-key': { tone: 'warn', label: 'Signed with a different key' },
  unchecked: { tone: 'neutral', label: 'Not verified' },
}

export const SHIM: Record<NonNullable<HostSecurity['system']['shim']>, string> = {
  unused: 'Booted without shim',
  enrolled: 'Yes',
  'not-enrolled': 'No',
  'not-validating': 'Validation is disabled in shim',
}

/** Extracts "Some Name" from "CN=Some Name". */
export const commonName = (subject: string): string => /^CN=(.+)$/m.exec(subject)?.[1] ?? subject

/** Names of TPM registers (PCRs). */
export const REGISTERS: Readonly<Record<number, string>> = {
  4: 'boot loader',
  7: 'Secure Boot and its keys',
  11: 'kernel image',
}

const KINDS: Record<Volume['keys'][number], string> = {
  tpm: 'TPM',
  recovery: 'recovery key',
  passphrase: 'passphrase',
  other: 'another key',
}

/** For example "TPM, recovery key"; several keys of a type are counted. */
export function keyLabels(keys: Volume['keys']): string {
  const kinds = [...new Set(keys)].map(kind => {
    const count = keys.filter(each => each === kind).length
    return count === 1 ? KINDS[kind] : `${count} × ${KINDS[kind]}`
  })
  return kinds.join(', ')
}

export function unlockedByLabel({ encrypted, openedBy }: Volume): { tone: Tone; label: string } {
  if (!encrypted) return { tone: 'neutral', label: 'Not encrypted' }
  if (openedBy === null) return { tone: 'bad', label: 'Locked' }
  return { tone: 'ok', label: openedBy === 'tpm' ? 'Unlocked by the TPM' : 'Unlocked manually' }
}

/** Warning about how the volumes were unlocked; null when the TPM did it. */
export function openingProblem(security: Pick<HostSecurity, 'volumes' | 'tpmBinding'>) {
  if (security.volumes.some(({ encrypted, openedBy }) => encrypted && openedBy === null)) {
    return {
      title: 'The disks of virtual machines are locked',
      text: 'The volume “local” was not unlocked at boot. Re-enroll the TPM and restart the host, or restart it and enter the key on the console.',
    }
  }
  if (security.tpmBinding !== 'broken') return null
  return {
    title: 'The TPM did not unlock the volumes at boot',
    text:
      'They were unlocked manually, because the TPM or the boot policy has changed. If this change was expected, ' +
      're-enroll the TPM.',
  }
}

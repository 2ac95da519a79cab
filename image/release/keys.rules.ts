import type { Fingerprints, Released } from './releases.ts'

/** Whether installed hosts would accept a release with these keys. Pure. */

/** `intended` names the pairs that the publisher replaces on purpose: `spare`, `secure-boot`. */
export function whyNotKeys(keys: Fingerprints, previous: Released, intended: readonly string[]): string[] {
  const { version, keys: before } = previous
  if (before === undefined) return []
  const usesSpare = keys.update === before.spare
  const restore = (file: string) => `keys/${file} is not that of version ${version}. Restore it`
  return [
    keys.update !== before.update && !usesSpare && `${restore('update.pub')}: no installed host trusts this one.`,
    keys.spare !== before.spare &&
      !usesSpare &&
      !intended.includes('spare') &&
      `${restore('spare.pub')}, or replace it with NEW_KEYS=spare.`,
    keys.secureBoot !== before.secureBoot &&
      !intended.includes('secure-boot') &&
      `${restore('secure-boot.crt')}: hosts with Secure Boot would not boot. To replace it, see docs/releasing.md.`,
    before.withdrawn.some(key => !keys.withdrawn.includes(key)) &&
      `${restore('withdrawn.pub')}: hosts would trust a withdrawn key again.`,
  ].filter(reason => reason !== false)
}

import type { HostDisk, Pool, PoolSource } from '../../../../mgmt/api-types.ts'
import { MIN_PASSPHRASE_LENGTH } from '../../../../mgmt/src/storage/encryption/source.rules.ts'

export type PassphraseDraft = { passphrase: string; again: string }
export const NO_PASSPHRASE: PassphraseDraft = { passphrase: '', again: '' }

/** What is wrong with a new passphrase, by field. */
export function passphraseIssues({ passphrase, again }: PassphraseDraft): Partial<PassphraseDraft> | undefined {
  if (passphrase.length < MIN_PASSPHRASE_LENGTH)
    return { passphrase: `Use at least ${MIN_PASSPHRASE_LENGTH} characters.` }
  return passphrase === again ? undefined : { again: 'The passphrases do not match.' }
}

/** Whether a new pool can be encrypted: only blank disks can. */
export const canEncrypt = (source: PoolSource): boolean =>
  source.type === 'disk' ? source.fileSystem === undefined : source.type === 'lvm-thin' && source.disks !== undefined

/** The host's own pool is encrypted with the host, and has no passphrase of its own. */
export const hasPassphrase = ({ config, state }: Pool): boolean =>
  state.encrypted === true && config.source !== undefined

/** Whether data from one of the pools `fromIds` would be stored without encryption in the pool `toId`. */
export function losesEncryption(pools: readonly Pool[], fromIds: readonly string[], toId: string | null): boolean {
  const to = pools.find(({ id }) => id === toId)
  return (
    to !== undefined && !to.state.encrypted && pools.some(({ id, state }) => state.encrypted && fromIds.includes(id))
  )
}

/** The encrypted LVM-thin pools on disks that are not in use, by their former ids. */
export function formerThinPools(disks: readonly HostDisk[]): Map<string, HostDisk[]> {
  const thin = disks.filter(disk => disk.formerEncryptedPool?.type === 'lvm-thin')
  return Map.groupBy(thin, disk => disk.formerEncryptedPool?.id ?? '')
}

import type { HostDisk, Pool, PoolSource } from '../../../../mgmt/api-types.ts'
import {
  diskIdsIn,
  formerPoolOf,
  MIN_PASSPHRASE_LENGTH,
  needsPassphrase,
} from '../../../../mgmt/src/storage/encryption/source.rules.ts'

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
  source.type !== 'nfs' && diskIdsIn(source).length > 0 && formerPoolOf(source) === undefined

/** The host's own pool is encrypted with the host, and has no passphrase of its own. */
export const hasPassphrase = ({ config }: Pool): boolean => needsPassphrase(config.source)

export type FormerPool = { id: string; disks: HostDisk[]; source: PoolSource }
type OnDisks = NonNullable<HostDisk['formerEncryptedPool']>['type']

/** The encrypted and mirrored pools of a type on disks that are not in use, each with the source that adds it again. */
export function formerPools(all: readonly HostDisk[], type: OnDisks): FormerPool[] {
  const poolOn = (disk: HostDisk) => disk.formerMirroredPool ?? disk.formerEncryptedPool
  const ofType = all.filter(disk => poolOn(disk)?.type === type)
  return [...Map.groupBy(ofType, disk => poolOn(disk)?.id ?? '')].map(([id, disks]) => {
    const [ids, mirror] = [disks.map(each => each.id), disks[0]?.formerMirroredPool]
    const [disk = '', mirrorDisk] = ids
    const layers = {
      ...((mirror?.encrypted ?? true) && { encrypted: true as const }),
      ...(mirror && { mirrored: true as const }),
    }
    const sources: Record<OnDisks, PoolSource> = {
      disk: { type: 'disk', disk, ...(mirror && mirrorDisk && { mirrorDisk }), fileSystem: id, ...layers },
      'lvm-thin': { type: 'lvm-thin', disks: ids, formerPool: id, ...layers },
      'shared-disk': { type: 'shared-disk', disk, formerPool: id, encrypted: true },
    }
    return { id, disks, source: sources[type] }
  })
}

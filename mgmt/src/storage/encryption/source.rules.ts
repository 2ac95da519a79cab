import type { PoolSource } from '../types/source.schema.ts'

/** What the source of a pool says about its disks and their encryption. The UI uses this too. */

export const MIN_PASSPHRASE_LENGTH = 12

export const isEncrypted = (source: PoolSource | undefined): boolean =>
  source !== undefined && 'encrypted' in source && source.encrypted === true

/** Each disk of a Ceph pool has a random key instead, which its host keeps. */
export const needsPassphrase = (source: PoolSource | undefined): boolean =>
  isEncrypted(source) && source?.type !== 'ceph'

export const isMirrored = (source: PoolSource | undefined): boolean =>
  source !== undefined && 'mirrored' in source && source.mirrored === true

/** Id of the pool that was on the disks before, and whose content is used. */
export function formerPoolOf(source: PoolSource | undefined): string | undefined {
  if (source?.type === 'disk') return source.fileSystem
  return source?.type === 'lvm-thin' || source?.type === 'shared-disk' ? source.formerPool : undefined
}

interface OnDisks {
  disk?: string | undefined
  mirrorDisk?: string | undefined
  disks?: readonly string[] | undefined
}

export const diskIdsIn = ({ disk, mirrorDisk, disks = [] }: OnDisks): string[] =>
  [disk, mirrorDisk, ...disks].filter(id => id !== undefined)

import type { PoolSource } from '../types/source.schema.ts'

/** What the source of a pool says about encryption. The UI uses this too. */

export const MIN_PASSPHRASE_LENGTH = 12

export const isEncrypted = (source: PoolSource | undefined): boolean =>
  source !== undefined && 'encrypted' in source && source.encrypted === true

/** Id of the pool that was on the disks before, and whose content is used. */
export function formerPoolOf(source: PoolSource | undefined): string | undefined {
  if (source?.type === 'disk') return source.fileSystem
  return source?.type === 'lvm-thin' ? source.formerPool : undefined
}

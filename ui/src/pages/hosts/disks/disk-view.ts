import type { HostDisk } from '../../../../../mgmt/api-types.ts'

/** Whether a pool can be created on it. */
export const isBlankDisk = ({ contents, usedBy }: HostDisk): boolean => contents === null && usedBy === null

/** What uses a disk, or else its contents. */
export function describeUse(disk: HostDisk): string {
  const { contents, formerPool, formerEncryptedPool, formerMirroredPool, poolOwner, usedBy } = disk
  if (usedBy?.what === 'system') return 'System'
  if (usedBy?.pool) return `Pool ${usedBy.pool.name}`
  if (poolOwner) return `Holds a pool of ${poolOwner.hostName ?? 'another host'}`
  if (formerPool !== null) return 'Holds a pool that is not in use'
  if (formerEncryptedPool) return 'Holds an encrypted pool that is not in use'
  if (formerMirroredPool) return 'Holds half of a mirrored pool that is not in use'
  return contents === null ? 'Blank' : `Holds ${contents}`
}

/** Why a disk cannot be erased; null when it can. */
export const whyNotWipe = (disk: HostDisk): string | null =>
  disk.usedBy?.problem ??
  (disk.poolOwner?.isRunning ? disk.poolOwner.problem : null) ??
  (disk.contents === null ? 'It is already blank' : null)

/** The warning before a disk is erased. */
export function eraseWarning({ contents, partners = [], poolOwner }: HostDisk): string {
  const others = partners.join(', ')
  const group = others && ` It is in a RAID array or volume group with ${others}, whose data may be lost too.`
  const pool = poolOwner ? ' It contains a pool that another host may still be using.' : ''
  return `EVERYTHING on this disk will be lost: ${contents}.${group}${pool} This cannot be undone. The data is not overwritten, and stays readable with recovery tools.`
}

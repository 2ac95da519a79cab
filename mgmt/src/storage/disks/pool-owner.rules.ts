import { ApiError } from '../../core/api/errors.ts'
import type { PoolOwner } from './disk.schema.ts'

/**
 * XFS does not notice a second host, and two that mount it destroy it. Hosts that see a disk of a storage system need not
 * know each other, so the label of the file system names its owner. Pure.
 */

/** The label of a pool that no host has claimed. */
export const POOL_LABEL = 'lqx-pool'
const CLAIMED = /^lqx-[0-9a-f]{8}$/

/** A label has twelve characters. The end of an id is random. */
export const labelOfHost = (hostId: string): string => `lqx-${hostId.slice(-8)}`

export const isPoolLabel = (label: string): boolean => label === POOL_LABEL || CLAIMED.test(label)

export const isOfOtherHost = (label: string, hostId: string): boolean =>
  CLAIMED.test(label) && label !== labelOfHost(hostId)

interface KnownHost {
  id: string
  name: string
  isRunning: boolean
  isMember: boolean
}

/** The owner of a disk that no pool of this cluster is on. */
export function ownerBy(label: string, hosts: readonly KnownHost[]): PoolOwner {
  const known = hosts.find(({ id }) => labelOfHost(id) === label)
  // A member would have a record of the pool if it still used it.
  const isRunning = known?.isRunning === true && !known.isMember
  const name = known === undefined ? 'another host' : `the host "${known.name}"`
  const problem = isRunning
    ? `Its pool belongs to ${name}, which is running. Remove the pool there first.`
    : `Its pool was last used by ${name}. Release it if that host no longer uses it.`
  return { hostName: known?.name ?? null, isRunning, problem }
}

export const claimedDisk = (disk: string): ApiError =>
  new ApiError(
    'in_use',
    `The pool on the disk "${disk}" belongs to another host, and using it from two hosts would destroy it. If ` +
      'that host no longer uses it, release it under Create pool → Disk.',
  )

import {
  belongTogether,
  type Disk,
  describeContents,
  isArray,
  isBlank,
  isMedium,
} from '../../../../installer/planning.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { HostDisk } from './disk.schema.ts'
import { isSeenByOthers } from './transport.rules.ts'

/** Disks by their persistent names, and whether they can be used. Pure. */

export type { Disk }

/** A pool that is made of disks, which it names by their ids. */
export interface PoolOnDisks {
  ref: ResourceRef
  disks: readonly string[]
  /** Pools of this host. Disks of other hosts' pools are visible too if they are on shared storage. */
  isOwn: boolean
}

const baseName = (path: string) => path.slice(path.lastIndexOf('/') + 1)
/** Links without useful names, or that several devices share. */
const CRYPTIC = /^(wwn-|nvme-(eui|nvme|uuid)\.|scsi-\d|dm-|lvm-|md-)/

/** All names of a disk. */
const idsOf = ({ path, links }: Disk): string[] => [...links, path].map(baseName)

/** The name that identifies a disk here: with its model and serial number, if udev created one. */
export function idOf({ path, links }: Disk): string {
  const byId = links.filter(link => link.startsWith('/dev/disk/by-id/')).map(baseName)
  return byId.find(name => !CRYPTIC.test(name)) ?? byId[0] ?? baseName(links[0] ?? path)
}

export const diskWithId = (disks: readonly Disk[], id: string): Disk | undefined =>
  disks.find(disk => idsOf(disk).includes(id))

const SYSTEM: readonly string[] = ['/', '/usr', '/var', '/srv/local', '/efi', '/boot']
const isSystem = (disk: Disk) => isMedium(disk) || disk.mountPoints.some(point => SYSTEM.includes(point))

/** What uses a disk; null when it is unused. */
export function userOf(disk: Disk, pools: readonly PoolOnDisks[]): HostDisk['usedBy'] {
  const seenByOthers = isSeenByOthers(disk)
  const names = [...idsOf(disk), ...disk.partitions.map(({ path }) => baseName(path))]
  const pool =
    pools.find(({ disks, isOwn }) => (isOwn || seenByOthers) && disks.some(id => names.includes(id)))?.ref ?? null
  if (isSystem(disk)) return { what: 'system', pool: null, problem: 'This is the system disk of the host.' }
  if (pool !== null) return { what: 'pool', pool, problem: `The pool "${pool.name}" is on this disk.` }
  const other = (problem: string) => ({ what: 'other', pool: null, problem }) as const
  if (disk.mountPoints.length > 0) return other(`It is in use: mounted at ${disk.mountPoints.join(', ')}.`)
  // Arrays on disks from other machines start automatically.
  const users = disk.holders.filter(({ type }) => !isArray(type))
  if (users.length > 0) return other(`It is in use by ${users.map(({ path }) => path).join(', ')}.`)
  return disk.readOnly ? other('It is write-protected.') : null
}

/** The contents of a disk as text; null when it is blank. */
export const contentsOf = (disk: Disk): string | null => (isBlank(disk) ? null : describeContents(disk))

/** Paths of the other disks in the RAIDs and volume groups of a disk, whose data depends on it. */
export const partnersOf = (disk: Disk, disks: readonly Disk[]): string[] =>
  disks.flatMap(other => (other.path !== disk.path && belongTogether(disk, other) ? other.path : []))

/** A disk that can be erased. Throws `not_found`, `in_use`. */
export function requireUnused(disks: readonly Disk[], id: string, pools: readonly PoolOnDisks[] = []): Disk {
  const disk = diskWithId(disks, id)
  if (disk === undefined)
    throw new ApiError('not_found', `There is no disk "${id}" on this host. Check that it is connected.`)
  const user = userOf(disk, pools)
  if (user !== null) throw new ApiError('in_use', `${disk.path} cannot be used: ${user.problem}`)
  return disk
}

/** A disk that can be used for a pool. Throws `not_found`, `in_use`. */
export function requireBlank(disks: readonly Disk[], id: string, pools: readonly PoolOnDisks[] = []): Disk {
  const disk = requireUnused(disks, id, pools)
  if (isBlank(disk)) return disk
  throw new ApiError(
    'in_use',
    `${disk.path} is not blank: ${describeContents(disk)}. Erase it first, on the host’s Disks tab.`,
  )
}

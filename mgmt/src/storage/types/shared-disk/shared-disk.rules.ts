import { ApiError } from '../../../core/api/errors.ts'
import type { Claim, Holder } from '../../claims/claim.rules.ts'
import type { Disk } from '../../disks/disk.rules.ts'
import { isSeenByOthers } from '../../disks/transport.rules.ts'
import { hostTag, ownersIn, partOf, placeOf } from '../lvm-thin/lvm-thin.rules.ts'
import type { SharedDiskSource } from './source.schema.ts'

/**
 * Who may change a volume group on a disk that several hosts use, and who may write to its volumes. This is recorded in
 * the group's tags, because hosts that lost contact with their cluster still reach the disk. Pure.
 */

const GENERATION = 'limiquantix.generation='
const OWNER = 'limiquantix.owner='
const BASE = 'limiquantix.base='

/** The hosts as the cluster of this one knows them. */
export interface KnownHosts {
  hostId: string
  /** Ids and names of its members; empty on a host that is in no cluster. */
  members: ReadonlyMap<string, string>
  /** Increases each time the cluster is recovered from a loss of quorum. */
  generation: number
}

export interface TagChange {
  add: string[]
  remove: string[]
}

const KIND = 'limiquantix.shared-disk'

export const groupOf = (id: string, { group, formerPool }: SharedDiskSource): string =>
  placeOf({ id }, { type: 'lvm-thin', group, formerPool }).group

/** The group as its first host creates it. */
export const firstTags = (poolId: string, hostId: string, hostName: string): string[] => [
  KIND,
  `limiquantix.pool=${poolId}`,
  hostTag(hostId, poolId, hostName),
]

/** Whether a group belongs to a shared disk, even if no host uses it any more. */
export const isSharedDisk = ({ tags }: { tags: readonly string[] }): boolean => tags.includes(KIND)

/** Throws unless a group is one of an earlier installation. `ours` are the hosts of this one. */
export function requireFormer<T extends { tags: readonly string[] }>(
  name: string,
  group: T | undefined,
  ours: readonly string[],
): T {
  if (group === undefined || !isSharedDisk(group))
    throw new ApiError('not_found', `This host cannot see a disk with the shared volume group "${name}".`)
  const owner = ownersIn(group.tags, '').find(({ hostId }) => !ours.includes(hostId))
  if (owner === undefined) return group
  throw new ApiError(
    'in_use',
    `The volume group "${name}" belongs to the host "${owner.hostName ?? owner.hostId}". If that host no longer exists, release the group first.`,
  )
}

/** Throws when a host of another installation, which is seen on the network, uses a group. */
export function refuseRunningOwner(
  tags: readonly string[],
  hosts: readonly { id: string; name: string; isRunning: boolean; isMember: boolean }[],
): void {
  const owner = hosts.find(({ id, isRunning, isMember }) => isRunning && !isMember && isNamed(tags, id))
  if (owner !== undefined)
    throw new ApiError(
      'in_use',
      `The host "${owner.name}" still uses this disk. Remove the pool there, or shut it down.`,
    )
}

/** Whether a host is one of those that use a group. */
export const isNamed = (tags: readonly string[], hostId: string): boolean =>
  ownersIn(tags, '').some(({ hostId: id }) => id === hostId)

/** The latest generation of the cluster that has changed the group. */
export const generationIn = (tags: readonly string[]): number =>
  Math.max(0, ...tags.flatMap(tag => (tag.startsWith(GENERATION) && Number(tag.slice(GENERATION.length))) || []))

/**
 * The changes that make the tags of a group match the cluster, or why this host may change nothing in it. Only a host
 * that is already tagged can add others, so a removed host cannot add itself back.
 */
export function reviewGroup(tags: readonly string[], poolId: string, known: KnownHosts): TagChange | string {
  const { hostId, members, generation } = known
  const named = ownersIn(tags, '')
  const others = named.filter(({ hostId: id }) => id !== hostId)
  const namesOf = (hosts: typeof named) =>
    hosts.map(({ hostId: id, hostName }) => `"${members.get(id) ?? hostName ?? id}"`).join(', ')
  if (!isNamed(tags, hostId))
    return others.some(({ hostId: id }) => members.has(id))
      ? `This host is being granted access to the disk. That takes up to a minute, provided that one of these hosts is online: ${namesOf(others)}.`
      : `The disk belongs to other hosts${others.length === 0 ? '' : `: ${namesOf(others)}`}. This host is not in their cluster.`
  const strangers = others.filter(({ hostId: id }) => !members.has(id))
  if (strangers.length > 0 && !members.has(hostId))
    return `The disk is used by other hosts, which are not in a cluster with this one: ${namesOf(strangers)}.`
  const current = tags.filter(tag => tag.startsWith(GENERATION))
  if (others.length > 0 && generationIn(tags) > generation)
    return 'Other hosts have recovered the cluster without this host. It can modify the disk again after it has rejoined them.'
  const wanted = `${GENERATION}${generation}`
  const missing = [...members].filter(([id]) => !named.some(each => each.hostId === id))
  return {
    add: [
      ...missing.map(([id, name]) => hostTag(id, poolId, name)),
      ...(generation === 0 || current.includes(wanted) ? [] : [wanted]),
    ],
    remove: [
      ...tags.filter(tag => ownersIn([tag], '').some(({ hostId: id }) => strangers.some(each => each.hostId === id))),
      ...current.filter(tag => tag !== wanted),
    ],
  }
}

export const isEmptyChange = ({ add, remove }: TagChange): boolean => add.length + remove.length === 0

export const ownerTag = (hostId: string): string => `${OWNER}${hostId}`
/** The host that may write to a logical volume. */
export const ownerIn = (tags: readonly string[]): string | undefined =>
  tags.find(tag => tag.startsWith(OWNER))?.slice(OWNER.length)
export const ownerTagsIn = (tags: readonly string[]): string[] => tags.filter(tag => tag.startsWith(OWNER))

/**
 * Who holds each volume. The generation is that of the whole group, so a later one holds all of them, until its hosts are
 * removed from the cluster of this one.
 */
export function claimsOfGroup(
  { tags, volumes }: { tags: readonly string[]; volumes: readonly Pick<Found, 'name' | 'tags'>[] },
  self: Holder,
  memberIds: readonly string[],
): Claim[] {
  const others = ownersIn(tags, '').filter(({ hostId }) => hostId !== self.hostId)
  const member = others.find(({ hostId }) => memberIds.includes(hostId))
  const generation = member === undefined ? self.generation : generationIn(tags)
  const byVolume = new Map(volumes.map(each => [partOf(each.name)?.volumeId, ownerIn(each.tags)]))
  return [...byVolume].flatMap(([volumeId, ownerId]) => {
    if (volumeId === undefined) return []
    const other = others.find(({ hostId }) => hostId === ownerId) ?? (generation > self.generation ? member : undefined)
    const holder = other && { hostId: other.hostId, hostName: other.hostName ?? other.hostId }
    return { ...self, ...holder, volumeId, generation }
  })
}

/** The backing volume of a volume, for hosts that cannot read its header because another host uses it. */
export const baseTag = (name: string): string => `${BASE}${name}`
export const baseIn = (tags: readonly string[]): string | undefined =>
  tags.find(tag => tag.startsWith(BASE))?.slice(BASE.length)
export const baseTagsIn = (tags: readonly string[]): string[] => tags.filter(tag => tag.startsWith(BASE))

interface Found {
  name: string
  isActive: boolean
  isOpen: boolean
  tags: readonly string[]
}

/**
 * The devices that a host must activate or deactivate, so that it has exactly those of its own volumes and their
 * backing files. `ownerOf` is the owner of a volume according to its record. Volumes without a record are left
 * unchanged, and so are those of VMs that are `incoming`.
 */
export function devicesToChange(
  volumes: readonly Found[],
  hostId: string,
  ownerOf: (volumeId: string) => string | undefined,
  incoming: readonly string[] = [],
): { activate: string[]; deactivate: string[]; take: string[] } {
  const byName = new Map(volumes.map(each => [each.name, each]))
  const ownerBy = ({ name }: Found) => ownerOf(partOf(name)?.volumeId ?? '')
  const own = volumes.filter(each => ownerBy(each) === hostId)
  const needed = new Set<Found>()
  const admitted = volumes.filter(({ name }) => incoming.includes(partOf(name)?.volumeId ?? ''))
  for (const volume of [...own, ...admitted]) {
    for (let next: Found | undefined = volume; next !== undefined && !needed.has(next);) {
      needed.add(next)
      next = byName.get(baseIn(next.tags) ?? '')
    }
  }
  const isTaken = ({ tags }: Found) => ownerIn(tags) === hostId
  const namesOf = (found: readonly Found[]) => found.map(({ name }) => name)
  return {
    activate: namesOf(own.filter(each => isTaken(each) && !each.isActive)),
    deactivate: namesOf(
      volumes.filter(each => each.isActive && !each.isOpen && !needed.has(each) && ownerBy(each) !== undefined),
    ),
    take: namesOf(own.filter(each => !isTaken(each))),
  }
}

/** QEMU rewrites the dirty bitmaps of backing files, in new clusters. */
const SPARE_BYTES = 16 * 1024 ** 2

/** The size of the device for a read-only qcow2 disk that ends at `endBytes`, in whole extents. */
export const shrunkSize = (endBytes: number, extentBytes: number): number =>
  Math.ceil((endBytes + SPARE_BYTES) / extentBytes) * extentBytes

/** Throws `invalid_request` for a disk that no other host can see. */
export function refuseLocal(disk: Disk): void {
  if (isSeenByOthers(disk)) return
  throw new ApiError(
    'invalid_request',
    `${disk.path} is a local disk. Choose a SAN disk (iSCSI, NVMe/TCP, Fibre Channel, SAS), or the pool type Disk or LVM-thin.`,
    { details: { 'source.disk': 'is not a SAN disk' } },
  )
}

/** Why a host with these volumes cannot leave the cluster. */
export const whyCannotLeave = (pool: string, volumes: readonly string[]): string =>
  `Only cluster members can use the pool "${pool}", and this host has volumes there: ${volumes.map(name => `"${name}"`).join(', ')}. Migrate their VMs to another host first.`

import { ApiError } from '../../../core/api/errors.ts'
import type { DiskFile } from '../../storage.driver.ts'
import { isCheckpoint } from '../../tracking/checkpoint.rules.ts'
import type { PoolSource } from '../source.schema.ts'
import type { LvmThinSource } from './source.schema.ts'

/** Names and sizes in a thin pool. */

const MIB = 1024 ** 2
const GIB = 1024 ** 3

/** The location of a pool's volumes. */
export interface Place {
  group: string
  thinPool: string
  /** The group was created for the pool, and is deleted with it. */
  ownsGroup: boolean
  ownsThinPool: boolean
}

export function placeOf({ id }: { id: string }, { group, thinPool, formerPool }: LvmThinSource): Place {
  // Uses the end of the id: it begins with a timestamp, which pools created together share.
  const name = `limiquantix-${(formerPool ?? id).slice(-12)}`
  return {
    group: group ?? name,
    thinPool: thinPool ?? (group === undefined ? 'pool' : name),
    ownsGroup: group === undefined,
    ownsThinPool: thinPool === undefined,
  }
}

/**
 * Whether `wanted` names the volume group or the thin pool that was created for `pool`. This includes pools of other
 * hosts: several hosts can see a SAN disk, and a thin pool that two of them use is corrupted.
 */
export function isInPlaceOf(pool: { id: string }, source: PoolSource | undefined, wanted: PoolSource): boolean {
  if (source?.type !== 'lvm-thin' || wanted.type !== 'lvm-thin' || wanted.group === undefined) return false
  const { group, thinPool, ownsGroup, ownsThinPool } = placeOf(pool, source)
  return wanted.group === group && (ownsGroup || (ownsThinPool && wanted.thinPool === thinPool))
}

const ID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

const HOST = 'limiquantix.host='
/** A tag in a volume group for the host that uses it, one for each of its pools there. */
export const hostTag = (hostId: string, poolId: string, hostName: string): string =>
  `${HOST}${hostId}/${poolId}/${hostName.replace(/[^A-Za-z0-9_.-]/g, '-')}`
/** The same tag as it was written: the host may have had another name. */
export const hostTagIn = (tags: readonly string[], hostId: string, poolId: string): string | undefined =>
  tags.find(tag => `${tag}/`.startsWith(`${HOST}${hostId}/${poolId}/`))
export const tagsOfOtherHosts = (tags: readonly string[], hostId: string): string[] =>
  tags.filter(tag => tag.startsWith(HOST) && !tag.startsWith(`${HOST}${hostId}/`))

export interface GroupOwner {
  hostId: string
  /** Undefined when it was not recorded. */
  hostName: string | undefined
  /** The pool that it created there. */
  poolId: string
}

/** Other hosts that a volume group belongs to. */
export const ownersIn = (tags: readonly string[], hostId: string): GroupOwner[] =>
  tagsOfOtherHosts(tags, hostId).flatMap(tag => {
    const [id = '', poolId = '', hostName] = tag.slice(HOST.length).split('/')
    return ID.test(id) ? { hostId: id, hostName, poolId } : []
  })

const NAME = /^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\.(\d+)\.(raw|qcow2)$/

/** A logical volume of ours: the format is in its name, because the guest determines the content of a raw one. */
export interface Part {
  volumeId: string
  number: number
  format: DiskFile['format']
}

/** Undefined for other logical volumes. */
export function partOf(name: string): Part | undefined {
  const [, volumeId, number, format] = NAME.exec(name) ?? []
  if (volumeId === undefined) return undefined
  return { volumeId, number: Number(number), format: format === 'raw' ? 'raw' : 'qcow2' }
}

export function nameOf({ volumeId, number, format }: Part): string {
  if (!ID.test(volumeId)) throw new ApiError('invalid_request', 'The pool contains no volume with this id.')
  return `${volumeId}.${number}.${format}`
}

/** The snapshot of a logical volume that tracks its changes since a checkpoint. */
export const trackingName = (origin: string, checkpoint: string): string => `${origin}.${checkpoint}`

/** Undefined for other logical volumes. */
export function trackingOf(name: string): { volumeId: string; origin: string; checkpoint: string } | undefined {
  const [, origin = '', checkpoint = ''] = /^(.*)\.(.*)$/.exec(name) ?? []
  const part = isCheckpoint(checkpoint) ? partOf(origin) : undefined
  return part && { volumeId: part.volumeId, origin, checkpoint }
}

export const isForeign = (name: string): boolean => (partOf(name) ?? trackingOf(name)) === undefined

/** Overhead allowed for a full qcow2 disk; with subclusters and the bitmaps of its backups, it needs about 60 % of this. */
const TABLES = { share: 1 / 2048, leastBytes: 16 * MIB }

/** LVM accepts only whole sectors. */
const SECTOR = 512
/** Size of the logical volume for a disk of this size. */
export const logicalVolumeSize = (format: DiskFile['format'], sizeBytes: number): number =>
  format === 'raw' ? sizeBytes : Math.ceil((sizeBytes * (1 + TABLES.share) + TABLES.leastBytes) / SECTOR) * SECTOR

/** A single guest write needs less contiguous space than this. */
const LARGEST_WRITE = 64 * MIB

/**
 * The size that a device needs when its qcow2 disk has reached its end; undefined while there is room. Discards fragment
 * a disk, so that it can outgrow `logicalVolumeSize`.
 */
export function extendedSize(deviceBytes: number, endBytes: number): number | undefined {
  if (deviceBytes - endBytes >= Math.min(LARGEST_WRITE, deviceBytes / 2)) return undefined
  return Math.ceil((Math.max(deviceBytes, endBytes) + Math.max(256 * MIB, deviceBytes / 128)) / MIB) * MIB
}

/** LVM's maximum. */
const MAX_METADATA = 15 * GIB
/** LVM's estimate for each unit of space. */
const METADATA_PER_CHUNK = 64
/** The cluster size of qcow2: a small write allocates and zeroes no more than there. */
const CHUNK = 64 * 1024

/**
 * The free space of the group that a thin pool can grow by, with the metadata for it. Undefined when that is too little
 * to matter.
 */
export function grownBy(
  pool: { sizeBytes: number; metadataBytes: number },
  { freeBytes, extentBytes }: { freeBytes: number; extentBytes: number },
): { dataBytes: number; metadataBytes: number } | undefined {
  const wanted = (pool.metadataBytes * freeBytes) / pool.sizeBytes
  const more = Math.max(0, Math.min(wanted, MAX_METADATA - pool.metadataBytes))
  const metadataBytes = Math.ceil(more / extentBytes) * extentBytes
  const dataBytes = Math.floor((freeBytes - 2 * metadataBytes) / extentBytes) * extentBytes
  return dataBytes < freeBytes / 2 || freeBytes < 16 * extentBytes ? undefined : { dataBytes, metadataBytes }
}

/**
 * Divides the free space of a group for a new thin pool. The metadata is allocated for a full pool at once, and LVM
 * keeps the same amount again for repairs: a pool that runs out of metadata has to be repaired, one that runs out of
 * data space only waits. It can grow to four times its size.
 */
export function layoutOf(freeBytes: number, extentBytes: number) {
  let chunkBytes = CHUNK
  const metadata = () => (freeBytes / chunkBytes) * METADATA_PER_CHUNK
  while (metadata() > MAX_METADATA / 4) chunkBytes *= 2
  const whole = (bytes: number) => Math.floor(bytes / extentBytes) * extentBytes
  const metadataBytes = whole(Math.max(metadata(), 16 * MIB) + extentBytes - 1)
  const dataBytes = whole(freeBytes - 2 * metadataBytes)
  if (dataBytes < GIB) throw new ApiError('no_space', 'A pool needs at least 1 GB of free space.')
  return { dataBytes, metadataBytes, chunkBytes }
}

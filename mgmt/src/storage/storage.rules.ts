import { ApiError } from '../core/api/errors.ts'
import { invalidField } from '../core/api/invalid-field.ts'
import { formatSize } from '../core/lib/size.ts'
import type { Provisioning } from '../model/vms/provisioning.schema.ts'
import type { FreeSpace, ImageInfo, Space } from './storage.driver.ts'
import type { ImageKind, PoolAlert } from './storage.schema.ts'

/** Checks of requests to storage; pure, so that each refusal can be read and tested by itself. */

const MIB = 1024 * 1024

/** Upper bound for the metadata of an empty qcow2 volume. */
const EMPTY_VOLUME_BYTES = MIB

/**
 * Running VMs pause when a write finds no space. So a part of each pool is reserved for them: uploads, downloads,
 * imports, exports and copies have to fit above it, and are aborted when they reach it.
 */
const RESERVE = { share: 0.05, maxBytes: 100 * 1024 ** 3 }
/** Usage at which a pool gets a warning. */
const FILLING = 0.8

const reserveOf = ({ capacityBytes }: Space) => Math.min(capacityBytes * RESERVE.share, RESERVE.maxBytes)

/** Space that new files may use in a pool. */
export const usableBytesIn = (space: Space): number => Math.max(0, Math.floor(space.availableBytes - reserveOf(space)))

/** The space that can be written to without purging the recycle bin. */
export const withoutBin = ({ binBytes = 0, ...space }: Space): Space => ({
  ...space,
  availableBytes: space.availableBytes - binBytes,
})

/** The recycle bin keeps twice the reserve free, so that it is purged before a transfer is aborted. */
export const bytesAboveMargin = (space: Space): number => space.availableBytes - 2 * reserveOf(space)
export const isShortOfSpace = (space: Space): boolean => bytesAboveMargin(space) < 0

export const UPLOAD_EXPIRY_MS = 7 * 24 * 3600 * 1000

/** Refuses files that do not fit above the reserve. */
export const noSpace = (neededBytes: number, availableBytes: number, advice = 'Free up space in the pool.') =>
  new ApiError(
    'no_space',
    `This needs ${formatSize(neededBytes)}, but the pool has only ${formatSize(availableBytes)} available, not counting the space reserved for running VMs. ${advice}`,
    { details: { neededBytes, availableBytes } },
  )

export const reserveReached = () =>
  new ApiError(
    'no_space',
    'The transfer was stopped and its partial data deleted, because the pool has only the space reserved for running VMs left. Free up space, then try again.',
  )

interface Source {
  name: string
  kind: ImageKind
  format: 'iso' | 'raw' | 'qcow2'
  sizeBytes: number
  virtualSizeBytes: number
}

/** For a volume or an image that cannot be used yet, or no longer. */
export const notReady = (name: string): ApiError =>
  new ApiError('illegal_state', `"${name}" is not ready: it is being created or deleted. Wait for that to finish.`)

/** Refuses a volume that is smaller than its source, or whose initial content does not fit into the pool. */
export function checkNewVolume(
  sizeBytes: number,
  source: Source | undefined,
  space: Space,
  provisioning: Provisioning = 'thin',
): void {
  if (source?.kind === 'iso') {
    throw new ApiError(
      'invalid_request',
      `"${source.name}" is an ISO: insert it into the VM's CD drive instead of copying it to a volume.`,
      { details: { imageId: 'is an ISO' } },
    )
  }
  if (source !== undefined && sizeBytes < source.virtualSizeBytes) {
    throw new ApiError(
      'invalid_request',
      `The disk in "${source.name}" is ${source.virtualSizeBytes} bytes: choose at least that size.`,
      { details: { sizeBytes: `at least ${source.virtualSizeBytes}` } },
    )
  }
  // A qcow2 file contains no empty blocks, so a copy needs at least its size; for a raw one that is unknown.
  const content = source?.format === 'qcow2' ? source.sizeBytes : 0
  const needed = EMPTY_VOLUME_BYTES + (provisioning === 'thick' ? sizeBytes : content)
  if (needed > usableBytesIn(space)) throw noSpace(needed, usableBytesIn(space))
}

/** Refuses a thick volume that does not fit. */
export function refuseLarger(sizeBytes: number, space: Space): void {
  if (sizeBytes > usableBytesIn(space)) throw noSpace(sizeBytes, usableBytesIn(space))
}

/** Other pools allocate space as it is written to, and cannot guarantee it. */
export function refuseThick(poolName: string): never {
  throw new ApiError(
    'invalid_request',
    `The pool "${poolName}" supports only thin volumes. For a thick volume, choose a Disk or NFS pool.`,
    { details: { provisioning: 'thin only' } },
  )
}

/** Refuses a clone that is smaller than its source. */
export function checkCloneSize(name: string, originalBytes: number, sizeBytes: number): void {
  if (sizeBytes >= originalBytes) return
  throw invalidField('sizeBytes', `The clone needs at least the ${formatSize(originalBytes)} of "${name}".`)
}

/** Refuses to shrink a volume. True when the size changes. */
export function checkGrow(volume: { name: string; sizeBytes: number }, sizeBytes: number): boolean {
  if (sizeBytes === volume.sizeBytes) return false
  if (sizeBytes < volume.sizeBytes) {
    throw new ApiError(
      'invalid_request',
      `Volumes cannot be shrunk, because data would be lost: "${volume.name}" is ${volume.sizeBytes} bytes.`,
      { details: { sizeBytes: `at least ${volume.sizeBytes}` } },
    )
  }
  return true
}

/** Refuses an upload that does not fit in addition to the ones declared before. */
export function checkDeclaredSize(sizeBytes: number, pendingBytes: readonly number[], space: Space): void {
  const promised = pendingBytes.reduce((sum, bytes) => sum + bytes, 0)
  const free = Math.max(0, usableBytesIn(space) - promised)
  if (sizeBytes > free) throw noSpace(sizeBytes, free, 'Free up space, or cancel unfinished uploads.')
}

/**
 * Limits for files created from an upload: none may be larger than the pool, which guards against decompression bombs.
 */
export function freeSpaceIn(space: Space): FreeSpace {
  return { sizeBytes: space.capacityBytes, writtenBytes: usableBytesIn(space) }
}

/** Refuses to complete an upload with missing bytes. */
export function checkComplete(upload: { name: string; sizeBytes: number }, offset: number): void {
  if (offset === upload.sizeBytes) return
  throw new ApiError(
    'illegal_state',
    `"${upload.name}" has ${offset} of ${upload.sizeBytes} bytes. Send the rest before completing it.`,
    { details: { offset, sizeBytes: upload.sizeBytes } },
  )
}

/** The image that a verified disk upload becomes; refuses files that would make the host open others. */
export function checkDisk(info: ImageInfo): { format: 'raw' | 'qcow2'; virtualSizeBytes: number } {
  if (info.refersToOtherFiles) {
    throw new ApiError(
      'verification_failed',
      'This qcow2 file depends on another file (a backing or data file). Flatten it with "qemu-img convert -O qcow2".',
    )
  }
  return { format: info.format, virtualSizeBytes: info.virtualSizeBytes }
}

/** The problem of a volume whose file `path` is missing, as a sentence, or null. */
export function missingFile(path: string | undefined): string | null {
  return path === undefined ? null : `Its file ${path} is missing. Restore it from a backup or delete the volume.`
}

const FREE_IT = 'Delete unused snapshots, images or volumes.'
/** These need no space in the pool. Merging a snapshot does. */
const FREE_IT_AT_ZERO =
  'Add capacity, delete unused images or volumes, or move the disks of VMs without snapshots to another pool.'

/** The problem of an online pool. */
export function poolProblem(space: Space): { alert: PoolAlert; problem: string | null } {
  const { capacityBytes, availableBytes, isThick } = space
  // Its volumes are fully allocated, so a full pool only prevents new ones.
  if (isThick || capacityBytes - availableBytes < capacityBytes * FILLING) return { alert: 'none', problem: null }
  const left = `${formatSize(availableBytes)} left. Snapshots and volumes grow as VMs write`
  if (usableBytesIn(space) > 0) return { alert: 'warning', problem: `${left}. ${FREE_IT}` }
  return { alert: 'critical', problem: `Nearly full: ${left}, and VMs pause when no space is left. ${FREE_IT_AT_ZERO}` }
}

import type { MirrorArray } from './array.rules.ts'
import type { HostMirror, MirrorCandidate, MirrorDisk } from './mirror.schema.ts'

/** A disk of a host with its contents. */
export interface HostDisk extends MirrorDisk {
  sizeBytes: number
  sectorBytes: number
  readOnly: boolean
  removable: boolean
  mountPoints: string[]
  /** Arrays, logical volumes and unlocked containers on it. */
  holders: string[]
  /** Readable description; null for an empty disk. */
  holds: string | null
}

const MIB = 1024 ** 2
const GIB = 1024 ** 3
/**
 * Space on each disk outside of the array: the EFI system partition, and the partition table with its alignment and
 * backup.
 */
const RESERVED_BYTES = 513 * MIB + 32 * 1024

/** Minimum size of a new member. `limiquantix-mirror@replace.service` uses the same formula. */
export const neededBytes = ({ offsetBytes, sizeBytes }: Pick<MirrorArray, 'offsetBytes' | 'sizeBytes'>): number =>
  RESERVED_BYTES + offsetBytes + sizeBytes

/** State of the mirror; an array with a single disk does not count. */
export function stateOf(array: MirrorArray | null): HostMirror['state'] {
  if (array === null || array.raidDisks < 2) return 'none'
  if (array.degraded === 0) return 'healthy'
  return array.action === 'recover' ? 'rebuilding' : 'degraded'
}

/** Missing members. One that failed but is still connected is not missing. */
export const missingOf = ({ raidDisks, members }: MirrorArray): number => Math.max(0, raidDisks - members.length)

/** Progress of the rebuild; null without one. */
export function rebuildOf(array: MirrorArray): HostMirror['rebuild'] {
  if (stateOf(array) !== 'rebuilding') return null
  const { doneBytes, totalBytes } = array.completed ?? { doneBytes: 0, totalBytes: array.sizeBytes }
  return { doneBytes, totalBytes, bytesPerSecond: array.bytesPerSecond }
}

/** True when both records describe the same disk: paths can change on every boot, serial numbers do not. */
const isSame = (a: MirrorDisk, b: MirrorDisk): boolean =>
  a.serial === '' || b.serial === '' ? a.disk === b.disk && a.model === b.model : a.serial === b.serial

/** Disks of the complete mirror that are missing now. */
export function lostOf(array: MirrorArray, members: readonly MirrorDisk[], whole: readonly MirrorDisk[]): MirrorDisk[] {
  if (stateOf(array) !== 'degraded' || missingOf(array) === 0) return []
  return whole.filter(known => !members.some(member => isSame(member, known)))
}

function problemOf(disk: HostDisk, array: MirrorArray, sectorBytes: number | undefined): string | null {
  const needed = neededBytes(array)
  if (disk.sizeBytes < needed) return `It is too small: ${Math.ceil(needed / GIB)} GiB or more are needed.`
  if (disk.readOnly) return 'It is read-only. Remove its write protection.'
  if (disk.mountPoints.length > 0) return `It is in use: mounted at ${disk.mountPoints.join(', ')}.`
  if (disk.holders.length > 0) return `It is in use by ${disk.holders.join(', ')}.`
  if (sectorBytes !== undefined && disk.sectorBytes !== sectorBytes) {
    return `Its sector size is ${disk.sectorBytes} bytes, but the other disk’s is ${sectorBytes}.`
  }
  return null
}

/** Possible replacements for a missing disk, with the reasons against each. Usable ones come first. */
export function candidatesOf(array: MirrorArray, disks: readonly HostDisk[]): MirrorCandidate[] {
  if (stateOf(array) !== 'degraded') return []
  const states = new Map(array.members.map(member => [member.disk, member.state]))
  const sectorBytes = disks.find(({ disk }) => states.get(disk) === 'active')?.sectorBytes
  return disks
    .filter(({ disk }) => !states.has(disk))
    .map(each => {
      const { disk, model, serial, sizeBytes, removable, holds } = each
      return { disk, model, serial, sizeBytes, removable, holds, problem: problemOf(each, array, sectorBytes) }
    })
    .sort((a, b) => Number(a.problem !== null) - Number(b.problem !== null))
}

/** Text that has to be typed before a disk is erased. */
export const confirmNameOf = ({ serial, disk }: MirrorDisk): string => serial || disk

/** Why no disk can be replaced now; null when one can. */
export function whyNotReplace({ state }: Pick<HostMirror, 'state'>): string | null {
  switch (state) {
    case 'degraded':
      return null
    case 'none':
      return 'This host is installed on one disk. A mirror can only be set up during installation.'
    case 'healthy':
      return 'Both disks of the mirror are healthy. Remove the one that you want to replace first.'
    case 'rebuilding':
      return 'The mirror is being rebuilt. Wait until it is healthy.'
  }
}

/** The part of the state that is published: while it stays the same, there is no event. */
export const visibleOf = (array: MirrorArray | null): string =>
  array === null ? 'none' : JSON.stringify([stateOf(array), missingOf(array), array.members])

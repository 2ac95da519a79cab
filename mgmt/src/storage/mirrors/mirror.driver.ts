import type { MirrorArray } from '../../host/mirror/array.rules.ts'
import type { Disk } from '../disks/disk.rules.ts'
import type { MirrorName } from './mirror.rules.ts'

export interface RunningMirror extends MirrorArray {
  device: string
}

/** The RAID arrays of a host's pools. Disks are given by their paths. */
export interface PoolMirrorDriver {
  disks(): Promise<readonly Disk[]>
  /** The connected disks with the superblock of an array. */
  members(): Promise<(MirrorName & { path: string })[]>
  /** Identifies one membership of a disk. */
  memberId(disk: string): Promise<string>
  /** Undefined unless it is assembled. Members that are no longer connected are left out. Called every few seconds. */
  read(arrayUuid: string): Promise<RunningMirror | undefined>
  create(name: MirrorName, disks: readonly string[], sizeBytes: number): Promise<void>
  assemble(arrayUuid: string, disks: readonly string[]): Promise<void>
  /** Lets go of the disks that have failed. */
  removeFailed(device: string): Promise<void>
  /** Starts to rebuild the array onto a blank disk. */
  add(device: string, disk: string): Promise<void>
  scrub(device: string): Promise<void>
  /** Fails while it is in use. */
  stop(device: string): Promise<void>
  erase(disks: readonly string[]): Promise<void>
}

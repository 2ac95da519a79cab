import type { MirrorArray } from './array.rules.ts'
import type { HostDisk } from './mirror.rules.ts'

/** Why a disk was not replaced. */
export type ReplaceProblem = 'in_use' | 'too_small' | 'not_degraded' | 'failed'

export class ReplaceError extends Error {
  readonly problem: ReplaceProblem

  constructor(problem: ReplaceProblem, cause?: unknown) {
    super(`the disk was not replaced: ${problem}`, { cause })
    this.name = 'ReplaceError'
    this.problem = problem
  }
}

/** The array with the system of a host, and the host's disks. */
export interface MirrorDriver {
  /** Cheap enough for every few seconds; null when the system is on one disk. */
  array(hostId: string): Promise<MirrorArray | null>
  /** All disks with their contents. Starts several processes, so call it only on request. */
  disks(hostId: string): Promise<HostDisk[]>
  /** Erases a disk and adds it to the array. Resolves when the rebuild has started; rejects with `ReplaceError`. */
  replace(hostId: string, disk: string): Promise<void>
  /** Makes array and pool use the full size of two larger disks; otherwise does nothing. */
  grow(hostId: string): Promise<void>
}

import { ApiError } from '../../../core/api/errors.ts'
import { formatSize } from '../../../core/lib/size.ts'
import { usableBytesIn } from '../../../storage/storage.rules.ts'
import { spaceOf } from '../../../system/files/files.ts'
import { BLOCK_BYTES } from './changes.ts'
import type { DiskAccess } from './disks.ts'
import { FRAME, type Frame } from './frames.ts'

/** The space that applying logs takes: what each volume grows by, and the undo logs. */
export class Need {
  readonly growth = new Map<string, number>()
  undoBytes = 0

  static sum(needs: Iterable<Need>): Need {
    const sum = new Need()
    for (const { growth, undoBytes } of needs) {
      for (const [volumeId, bytes] of growth) sum.grow(volumeId, bytes)
      sum.undoBytes += undoBytes
    }
    return sum
  }

  grow(volumeId: string, bytes: number): void {
    this.growth.set(volumeId, this.growthOf([volumeId]) + bytes)
  }

  growthOf(volumeIds: Iterable<string> = this.growth.keys()): number {
    return [...volumeIds].reduce((sum, id) => sum + (this.growth.get(id) ?? 0), 0)
  }

  /** Adds the most that a change can need, whatever the volume holds. */
  addWorstCase(volumeId: string, { type, length }: Frame, isUndoable: boolean): void {
    if (type !== FRAME.zeros) this.grow(volumeId, Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES)
    if (isUndoable) this.undoBytes += length
  }
}

export const noSpaceForLogs = () =>
  new ApiError(
    'no_space',
    "The local storage of the replica's host is too full to hold the changes. Free up space there, or keep fewer hours of recovery points.",
  )

export const lacksSpace = (error: unknown): boolean => error instanceof ApiError && error.code === 'no_space'

/** Throws `no_space` unless `own` fits beside what `others` have been promised. `directory` has the logs. */
export async function requireRoom(
  { access, directory }: { access: DiskAccess; directory: string },
  own: Need,
  others: Need,
  mayUseReserve = false,
): Promise<void> {
  const all = Need.sum([own, others])
  const volumeIds = [...own.growth.keys()]
  const pools = volumeIds.length === 0 ? [] : await access.poolsOf({ volumeIds, among: [...all.growth.keys()] })
  for (const pool of pools) {
    const neededBytes = all.growthOf(pool.volumeIds) + (pool.hasLogs ? all.undoBytes : 0)
    const freeBytes = mayUseReserve ? pool.availableBytes : pool.spareBytes
    if (neededBytes > freeBytes)
      throw new ApiError(
        'no_space',
        `The pool of the replica is too full: the changes of its replicas need ${formatSize(neededBytes)}, and it has ${formatSize(freeBytes)}. Free up space there, or choose another pool for the standby VM.`,
      )
  }
  if (own.undoBytes === 0) return
  const space = await spaceOf(directory)
  if (all.undoBytes > (mayUseReserve ? space.availableBytes : usableBytesIn(space))) throw noSpaceForLogs()
}

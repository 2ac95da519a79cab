import { ApiError } from '../../core/api/errors.ts'
import type { SnapshotRecords } from './snapshot.store.ts'

/**
 * Refuses a volume whose current file belongs to a snapshot. Such files are frozen, so the VM's later data is missing,
 * and writing to it would also destroy the snapshot.
 */
export function refuseFrozen(snapshots: Pick<SnapshotRecords, 'all'>, volumeId: string, path: string): void {
  const holder = [...snapshots.all()].find(
    ({ phase, config }) =>
      phase === 'ready' && config.disks.some(disk => disk.volumeId === volumeId && disk.file.path === path),
  )
  if (holder === undefined) return
  throw new ApiError(
    'illegal_state',
    `The data written to a disk of this VM since the snapshot "${holder.config.title}" is missing. Restore the newest file of the disk from a backup, or revert to the snapshot.`,
  )
}

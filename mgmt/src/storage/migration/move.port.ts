import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Limit } from '../../core/lib/pace.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { Provisioning } from '../../model/vms/provisioning.schema.ts'
import type { DiskFile } from '../storage.port.ts'
import type { VolumeMove } from '../storage.schema.ts'

/** A copy of a volume in another pool of this host. */
export interface VolumeCopy {
  poolId: string
  file: DiskFile
  /** Absent when it stays the same. */
  provisioning?: Provisioning
}

/** The configuration that a volume gets in the commit that hands its VM over to the host with its copy. */
export interface SentVolume extends Record<string, unknown> {
  poolId: string
  /** On the target host. */
  file: DiskFile
  /** After a transfer layer by layer, and no part of the configuration: the copies, by the paths of their originals. */
  layers?: Record<string, DiskFile> | undefined
}

/** The pool that has the files which are not the volume: the copy before the commit, the original after it. */
export interface OtherPool {
  id: string
  /** `remote`: local storage of another host, which alone can delete files there. */
  access: 'local' | 'shared' | 'remote'
}

/**
 * How far the move of a volume has got, as its record states it:
 * - `sending`: a copy for another host exists, or is being created.
 * - `mirroring`: the hypervisor writes to the copy too, and switches to it when it is complete.
 * - `switched`: the copy is the volume now, but the guest may still be paused.
 * - `cleanup`: the files in the other pool are to be deleted, unless a task is still copying to them.
 */
export type MoveStatus = { volume: ResourceRef; poolId: string } & (
  | { phase: 'none' }
  | { phase: 'sending'; otherPool: OtherPool }
  | { phase: 'mirroring' | 'switched'; otherPool: OtherPool; copy: VolumeCopy; wasRunning: boolean }
  | { phase: 'cleanup'; otherPool: OtherPool; otherFile: DiskFile | undefined }
)

/**
 * The steps of moving a volume to another pool: prepare, then commit or abort, then clean up. Storage does not know who
 * uses a volume: the caller locks it, drives the hypervisor, and decides which step is safe. Each step is recorded before
 * it has an effect, so that the caller can continue from `status` after a crash.
 */
export interface VolumeMovePort {
  /** Throws `not_found`. */
  status(volumeId: string): Promise<MoveStatus>
  /** Writes the record again first, so that no earlier commit with an unknown outcome can still change the result. */
  confirmedStatus(volumeId: string): Promise<MoveStatus>
  /** Moves of this host's volumes that no task works on, and whose pools allow the next step now. */
  interrupted(): Promise<MoveStatus[]>
  /** Throws when the volume cannot be moved there. */
  check(volumeId: string, to: VolumeMove, use: { isOpen: boolean }): Promise<void>

  /** Copies a volume that is not in use. */
  prepareCopy(volumeId: string, to: VolumeMove, task: TaskContext): Promise<VolumeCopy>
  /** Creates an empty copy for the hypervisor to fill. Both need the same size: `growTo` is set when the disk is smaller. */
  prepareMirror(
    volumeId: string,
    to: { poolId: string; wasRunning: boolean },
    task: TaskContext,
  ): Promise<{ copy: VolumeCopy; growTo: number | undefined }>
  /**
   * The same in a pool of another host: a full copy, or with `isMirror` an empty one. The handover commits it. With
   * `snapshotFiles`, even none, the copy has these layers and their backing files, a mirror lacks only the data of the
   * current file, and the pool may be a shared one; it has to store files.
   */
  prepareTransfer(
    volumeId: string,
    to: { hostId: string; poolId: string; isMirror: boolean; snapshotFiles?: readonly DiskFile[]; limit?: Limit },
    task: TaskContext,
  ): Promise<{ sent: SentVolume; growTo: number | undefined }>
  /** Until it is disposed of, this host keeps the files that these volumes leave in its own pools when they are handed over. */
  keepOldFiles(volumeIds: readonly string[]): Disposable
  /** Call it after the disk has grown to `growTo`: recovery corrects a size that is too small, but not one too large. */
  recordGrowth(volumeId: string, sizeBytes: number): Promise<void>
  /** Rejects when a pool goes offline or only has its reserve left; resolves when `signal` is aborted. */
  watchSpace(poolId: string, signal: AbortSignal): Promise<void>

  /** Makes the copy the volume. Idempotent. Throws `illegal_state` after `abort`. */
  commit(volumeId: string, copy: VolumeCopy): Promise<void>
  /** `switched` to `cleanup`: the guest needs nothing more. */
  finish(volumeId: string): Promise<void>
  /** `sending` or `mirroring` to `cleanup`. No guest may use the copy, or still switch to it. */
  abort(volumeId: string): Promise<void>
  /** Deletes the files in the other pool, unless that is remote. `status` must be confirmed. */
  cleanUp(status: Extract<MoveStatus, { phase: 'cleanup' }>): Promise<void>
}

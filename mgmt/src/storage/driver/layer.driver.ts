import type { VolumeRef } from '../storage.driver.ts'
import type { DiskFile } from '../storage.port.ts'
import type { LayerPort, LayerSelection, VolumeLayer } from '../volumes/layer.port.ts'

export const STATES = ['memory', 'firmware', 'tpm'] as const

type Progress = (done: number, total: number) => void

/**
 * The backing chains of volumes. A VM writes to the current file; its backing files only change in a merge.
 * `volumePath` is a link to the current file, because versions without layers open, grow and delete that path: this way
 * they use the latest data, and shared backing files survive. All data is on disk when a promise resolves, and all
 * methods are idempotent.
 */
export interface LayerDriver {
  /**
   * Gives the current file of an unused volume a permanent name, which stays valid when `volumePath` is repointed. With
   * `isNew`, nothing else can refer to the file yet. With `isConnected`, the caller has just connected it.
   */
  ensurePermanentName(volume: VolumeRef, options?: { isNew?: boolean; isConnected?: boolean }): Promise<DiskFile>
  /** The target of a link such as `volumePath`; any other file itself. */
  behind(file: DiskFile): Promise<DiskFile>
  /** Makes `volumePath` a link to `file`; a volume that is still a single file under that name is not changed. */
  lead(volumeId: string, file: DiskFile): Promise<void>
  /** An unused path for a new file of the volume. */
  nextFile(volumeId: string): Promise<DiskFile>
  /** Creates `file` as an empty overlay of `base`. */
  add(base: DiskFile, file: DiskFile, sizeBytes?: number): Promise<void>
  /**
   * Enlarges `lower` so that it can hold everything in `upper`; files grow automatically. To be called before a running
   * VM merges them.
   */
  fit(upper: DiskFile, lower: DiskFile): Promise<void>
  /**
   * Enlarges the device of a file that is full, even while a paused VM has it open. Without this method, files grow
   * automatically.
   */
  extendIfFull?(file: DiskFile): Promise<void>
  /**
   * Reduces the device of a file that is only read to the space that it uses; `fit`, `merge` and `rebase` enlarge it
   * again. Without this method, unused space is not allocated.
   */
  shrink?(file: DiskFile): Promise<void>
  /** Merges `upper` into its backing file `lower`. No running VM may use either. */
  merge(upper: DiskFile, lower: DiskFile, progress: Progress, signal: AbortSignal): Promise<void>
  /** Rebases `file` onto `base`, or onto nothing, and copies the data that it would lack. */
  rebase(file: DiskFile, base: DiskFile | undefined, progress: Progress, signal: AbortSignal): Promise<void>
  /** Records that the backing file of `file` is named `base` now. */
  renameBase(file: DiskFile, base: DiskFile): Promise<void>
  /**
   * Corrects the names of the backing files of a volume without a record, when its pool was mounted elsewhere before.
   * Without this method, names never change.
   */
  relocate?(file: DiskFile): Promise<void>
  remove(file: DiskFile): Promise<void>
  /** Deletes the temporary files and links of these volumes that a killed service left behind. */
  removeUnfinished?(volumeIds: ReadonlySet<string>): Promise<void>
  /** All files of all volumes. With `from`, it may leave out all but these and their backing files. */
  list(from?: LayerSelection): Promise<VolumeLayer[]>
}

export const filesOwnedBy = async (layers: Pick<LayerDriver, 'list'>, volumeIds: readonly string[]) =>
  (await layers.list({ volumeIds })).filter(({ volumeId }) => volumeIds.includes(volumeId))

/** The snapshot files that are not disks, in pools that store files. */
export type StateDriver = Pick<LayerPort, 'statePath' | 'stateBytes' | 'hasState' | 'listStates' | 'removeState'>

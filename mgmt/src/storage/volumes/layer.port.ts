import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { DiskFile } from '../storage.port.ts'

/** A file of a volume, and its backing file. */
export interface VolumeLayer extends DiskFile {
  volumeId: string
  base: DiskFile | undefined
  allocatedBytes: number
}

/** Some files of a pool: these, or all that belong to these volumes. */
export type LayerSelection = { paths: readonly string[] } | { volumeIds: readonly string[] }

/** A volume as its guest sees it. Calls must not overlap, and neither may the ranges that are written between two flushes. */
export interface VolumeWriter {
  write(offset: number, data: Buffer): Promise<void>
  /** Resolves when all writes so far survive a power failure. */
  flush(): Promise<void>
  /** Sees what has been flushed. */
  read(offset: number, length: number): Promise<Buffer>
}

/** The files of a snapshot that are not disks. */
export type StatePart = 'memory' | 'firmware' | 'tpm'

export type CopyTask = Pick<TaskContext, 'signal' | 'progress'>

/**
 * The files of volumes, for snapshots and linked clones. Each has a backing file, and only the current one of a volume
 * is written to. All operations can be repeated after a crash.
 */
export interface LayerPort {
  /** Prepares a volume that is not in use for snapshots. True when its current file has a new name. */
  ensurePermanentName(volumeId: string): Promise<boolean>
  /** Activates the devices of a volume. For an incoming live migration, `incoming` is aborted when that has ended. */
  connect(volumeId: string, incoming?: AbortSignal): Promise<void>
  /** A file name that the volume does not use yet. */
  nextFile(volumeId: string): Promise<DiskFile>
  /** Throws when an overlay of the current file would have more backing files than every host can run. */
  checkDepth(volumeId: string): Promise<void>
  /** Creates `file` as an empty overlay of `base`. */
  add(volumeId: string, base: DiskFile, file: DiskFile): Promise<void>
  /**
   * Makes `file` the current file of the volume, regardless of its size, in a way that versions without snapshots
   * understand.
   */
  use(volumeId: string, file: DiskFile): Promise<void>
  /** Like `use`, in one commit: no host ever sees some of the volumes switched and others not. */
  useAll(files: readonly { volumeId: string; file: DiskFile }[]): Promise<void>
  /** The size that a guest sees in one of its files; undefined if that is missing. */
  sizeOf(volumeId: string, file: DiskFile): Promise<number | undefined>
  /**
   * All files in the pool of a volume, each with its backing file. Reading thousands takes seconds, so with `from`, it
   * may leave out all but these files and their backing files.
   */
  list(volumeId: string, from?: LayerSelection): Promise<VolumeLayer[]>
  /** Only the files of these volumes, which are in one pool. */
  ownedBy(volumeIds: readonly string[]): Promise<VolumeLayer[]>
  /** Whether its pool can copy the current file of a volume by sharing its blocks, which takes no time and no space. */
  canCopyInstantly(volumeId: string): Promise<boolean>
  /**
   * Creates a volume with the content of a file: based on it when `linked`, otherwise a copy, also in another pool.
   * `isInstant` requires `canCopyInstantly`, and the same pool.
   */
  clone(
    source: { volumeId: string; file: DiskFile },
    volume: {
      id?: string
      name: string
      owner: ResourceRef
      linked: boolean
      isInstant?: boolean
      poolId?: string | undefined
    },
    task: CopyTask,
  ): Promise<{ id: string }>
  /** Changes the content of a volume that no VM uses. Throws `no_space` when only the reserve of its pool is left. */
  write(volumeId: string, signal: AbortSignal, use: (writer: VolumeWriter) => Promise<void>): Promise<void>
  /** The same for another process: `use` makes one NBD connection and ends it, or throws. */
  serve(
    volumeId: string,
    signal: AbortSignal,
    use: (socket: string) => Promise<void>,
    mayUseReserve?: boolean,
  ): Promise<void>
  /** Size of the volume, and the free space of its pool: in total, and above the reserve for running VMs. */
  space(volumeId: string): Promise<{ sizeBytes: number; availableBytes: number; spareBytes: number; isThick?: boolean }>
  /**
   * For a VM that paused for lack of space: enlarges the device of the volume if that is full. False while its pool is
   * full. Throws `no_space` when the device cannot be enlarged.
   */
  ensureWritable(volumeId: string): Promise<boolean>
  /** Frees the unused space of a snapshot's file in a pool that allocates files in full. Nothing may be writing to it. */
  shrink(volumeId: string, file: DiskFile): Promise<void>
  /** Other volumes that are based on files of this one, except those in the recycle bin. */
  clonesOf(volumeId: string): Promise<string[]>
  /** Called before a running VM merges `upper` into `lower`: reserves space for it there. */
  fit(volumeId: string, upper: DiskFile, lower: DiskFile): Promise<void>
  /** Writes the content of `upper` into `lower`, its backing file. No running VM may use either. */
  merge(volumeId: string, upper: DiskFile, lower: DiskFile, task: CopyTask): Promise<void>
  /** Rebases `file` onto `base`, or onto nothing, and copies the data that would be missing. */
  rebase(volumeId: string, file: DiskFile, base: DiskFile | undefined, task: CopyTask): Promise<void>
  /** Records that the backing file of `file` is now named `base`. */
  renameBase(volumeId: string, file: DiskFile, base: DiskFile): Promise<void>
  remove(volumeId: string, file: DiskFile): Promise<void>
  /** Path of the saved memory of a VM, or of the state of its firmware, for a snapshot: in the host's own pool. */
  statePath(snapshotId: string, what: StatePart): string
  stateBytes(snapshotId: string): Promise<number>
  hasState(snapshotId: string, what: StatePart): Promise<boolean>
  /** The ids of the snapshots that have such a file here. */
  listStates(what: StatePart): Promise<string[]>
  /** By default all parts. */
  removeState(snapshotId: string, parts?: readonly StatePart[]): Promise<void>
}

import type { DiskSource } from '../../../backups/repository.port.ts'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import type { DiskFile } from '../../../storage/storage.port.ts'
import type { CopyTask } from '../../../storage/volumes/layer.port.ts'

export interface BackupDisk {
  id: string
  /** Its name in backups, and that of its NBD export. */
  name: string
  /** The current file of its volume. */
  file: DiskFile
}

export interface CaptureRequest {
  /** Changes are tracked under this name from now on, for the disks that support it. */
  checkpoint: string
  /** An earlier checkpoint, and the sizes of the disks that it covers, by their names. */
  since: { name: string; sizes: Readonly<Record<string, number>> } | undefined
  /** Much cheaper, but libvirt does not know of the capture: the caller has to keep other operations away. */
  isFrequent?: boolean
  /** The blocks that the guest overwrites meanwhile are kept under a key that exists only in memory. */
  isEncrypted?: boolean
  /** Called shortly before the disks are captured, while the guest still writes. */
  prepare(): Promise<void>
  /** Wraps the moment at which the disks of a VM that is on are captured. */
  around(capture: () => Promise<void>): Promise<void>
}

/** A point-in-time view of the disks of a VM. */
export interface Capture {
  /** With a bitmap only where it has all changes since the earlier checkpoint. */
  sources: DiskSource[]
  /** Aborted with `no_space` when the view was given up so that the guest can continue to write. */
  signal: AbortSignal
  /** For a disk that stores no bitmaps: at least what was written from `prepare` until the capture. Once for each. */
  writesSincePrepare(name: string): Promise<ByteRange[]>
  /** Throws unless the view has lasted until now: otherwise what was read may be newer. */
  verify(): Promise<void>
}

/** A disk in the export of a backup, which knows how it differs from an earlier one. */
export interface ChangesOfDisk {
  socket: string
  name: string
  sizeBytes: number
}

export type Changes = 'none' | 'some' | 'unknown'

/** The part of the hypervisor that backups use. */
export interface BackupDriver {
  /** Serves the disks by NBD until `release`, which is also required after a failure. */
  capture(vmId: string, disks: readonly BackupDisk[], request: CaptureRequest): Promise<Capture>
  /** Far cheaper than a capture. `unknown` when a disk has no complete bitmap; `none` only for disks that are open. */
  changesSince(
    vmId: string,
    disks: readonly BackupDisk[],
    since: NonNullable<CaptureRequest['since']>,
  ): Promise<Changes>
  /** Idempotent; also for a capture of a service that was killed. */
  release(vmId: string): Promise<void>
  /** The VMs that `release` has not been called for. */
  captured(): Promise<string[]>
  /** Stops tracking changes for all checkpoints but these. */
  keepCheckpoints(vmId: string, disks: readonly BackupDisk[], names: readonly string[]): Promise<void>
  /** Begins a bitmap in the copy of a disk, which is closed, or which the VM mirrors to. */
  trackCopy(vmId: string, copy: DiskFile, checkpoint: string): Promise<void>
  /** The changes since a checkpoint in files that the VM has closed. Undefined when some may be missing. */
  storedChanges(
    vmId: string,
    disk: BackupDisk,
    since: { name: string; sizeBytes: number },
  ): Promise<ByteRange[] | undefined>
  /** Gives the top file of a running VM's disk all changes since a checkpoint. False when some may be missing. */
  gatherChanges(vmId: string, disk: BackupDisk, since: NonNullable<CaptureRequest['since']>): Promise<boolean>
  /** Lets a running VM merge the overlay of its raw file without the overlay's bitmaps. Returns their names. */
  abandonAboveRaw(vmId: string, disk: BackupDisk): Promise<string[]>
  /** Makes empty qcow2 files overlays of the NBD exports at `socket`. */
  link(disks: readonly BackupDisk[], socket: string): Promise<void>
  /** Starts a VM of whose disks some may be such overlays. */
  startLinked(vmId: string, disks: readonly BackupDisk[], socket: string): Promise<void>
  /** Copies the export into an overlay, whether its VM is on or off. A repeated call continues. */
  pull(vmId: string, disk: BackupDisk, task: CopyTask): Promise<void>
  /** The space that `writeChanges` needs. */
  measureChanges(changes: ChangesOfDisk, signal: AbortSignal): Promise<number>
  /** Makes an empty overlay of the earlier backup equal to the exported one, which may be larger. Returns the bytes that it uses. */
  writeChanges(changes: ChangesOfDisk, files: { base: DiskFile; overlay: DiskFile }, task: CopyTask): Promise<number>
}

import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { InProject } from '../../core/api/project-id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmDescriptor } from '../content/exported-vm.rules.ts'
import type { Extent } from '../content/vmdk/descriptor.rules.ts'

/** A file in an uploaded archive. */
export interface ArchivedFile {
  name: string
  poolId: string
  /** The upload, or a file that was extracted from it. */
  fileId: string
  /** Where its content is in that file: several parts when it is stored in chunks. */
  parts: { position: number; sizeBytes: number }[]
  /** Treat the content as a raw disk, without probing its format. */
  isRawDisk?: boolean
  /** The capacity that the descriptor declares for the disk, and the unit that it may be rounded to. */
  capacity?: { bytes: number; unitBytes: number }
  /** It is the descriptor of a VMware disk: the extents of each layer, from the current one down to the base. */
  layers?: ArchivedExtent[][]
}

export interface ArchivedExtent extends Extent {
  name: string
  part: { position: number; sizeBytes: number }
}

export interface ArchiveContent {
  files: ArchivedFile[]
  /** Of a tar archive, with the details of all its files. */
  descriptor?: VmDescriptor
}

/** A backup of Proxmox VE, with what its name says. */
export interface BackupFile {
  file: string
  vmid: number
  time: string
}

export interface OpenedArchive {
  descriptor: VmDescriptor
  withFiles<T>(task: TaskContext, use: (content: ArchiveContent) => Promise<T>): Promise<T>
}

/** Uploads that hold an exported VM: an OVA, a packed VMware folder or a Proxmox backup, compressed or not. */
export interface ArchivePort {
  /** Throws `illegal_state` until the upload is complete, `verification_failed` when it is not such an archive. */
  open(uploadId: string): Promise<{ ref: ResourceRef; descriptor: VmDescriptor }>
  /** The Proxmox backups in the folder `dump` of a pool; those of each VM from the oldest to the newest. */
  listBackups(poolId: string): Promise<BackupFile[]>
  /** One of those. Its disks are extracted in the pool `targetId` if that stores files, and otherwise in its own. */
  openBackup(poolId: string, file: string, targetId?: string): Promise<OpenedArchive>
  /** The descriptor in the first bytes of an archive. */
  describeHead(head: Buffer): Promise<VmDescriptor>
  /** The descriptor in an archive on a web server. */
  describeUrl(url: string): Promise<VmDescriptor>
  /** Extracts what cannot be read in place. The files exist until `use` has ended. */
  withFiles<T>(uploadId: string, task: TaskContext, use: (content: ArchiveContent) => Promise<T>): Promise<T>
  text(file: ArchivedFile): Promise<string>
  /** Returns hexadecimal digits. */
  digest(file: ArchivedFile, algorithm: 'sha1' | 'sha256' | 'sha512', task: TaskContext): Promise<string>
  /**
   * Creates a volume from a disk in the archive, like `createVolume`. Throws `verification_failed` when it is not a
   * disk image.
   */
  toVolume(
    file: ArchivedFile,
    volume: { name: string; owner: ResourceRef; poolId?: string | undefined },
    task: TaskContext,
  ): Promise<{ id: string }>
  /**
   * Creates an image from an ISO in the archive, under a free name; undefined when the file is not an ISO. Throws
   * `verification_failed` when it is truncated, or a disk.
   */
  toImage(
    file: ArchivedFile,
    image: InProject & { name: string; description: string },
    task: TaskContext,
  ): Promise<{ id: string } | undefined>
  /** Undoes `toImage`. */
  removeImage(id: string): Promise<void>
  /** Deletes the upload; does nothing when it does not exist. */
  remove(uploadId: string): Promise<void>
  /** Downloads an archive, then creates the VM that `vm` requests, also after a restart of the service. */
  download(
    source: InProject & { name: string; url: string; checksum?: string | undefined; poolId?: string | undefined },
    vm: Record<string, unknown>,
    requestor: Requestor,
  ): Promise<Task>
}

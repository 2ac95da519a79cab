import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'

/** The disk of a volume in a separate file. */
export interface PackedDisk {
  fileId: string
  sizeBytes: number
  virtualSizeBytes: number
}

/** The parts of a download, in this order. */
export type ExportPart = Uint8Array | PackedDisk

/** Files that are created to be downloaded, and are deleted automatically. */
export interface ExportPort {
  /** Copies the disk of a volume, which must not be written to in the meantime. */
  pack(
    volumeId: string,
    format: 'qcow2' | 'vmdk',
    task: TaskContext,
    options?: { isForMigration?: boolean },
  ): Promise<PackedDisk>
  /** SHA-256 of a packed disk. */
  digest(disk: PackedDisk, task: TaskContext): Promise<string>
  /** Publishes the parts as one download, the export `id`. */
  offer(id: string, of: ResourceRef, fileName: string, parts: readonly ExportPart[]): void
  /** Deletes disks that were not published. */
  discard(parts: readonly ExportPart[]): Promise<void>
}

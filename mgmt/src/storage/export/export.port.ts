import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'

/** The disk of a volume in a separate file. */
export interface PackedDisk {
  poolId: string
  fileId: string
  sizeBytes: number
  virtualSizeBytes: number
  /** Of a VMDK file. */
  sha256?: string | undefined
  /** Decrypts the file, and exists only in memory. */
  key?: Buffer
}

/** The parts of a download, in this order. */
export type ExportPart = Uint8Array | PackedDisk

/** Files that are created to be downloaded, and are deleted automatically. */
export interface ExportPort {
  /** Throws unless an export can be stored in this pool. */
  checkPool(poolId: string | undefined): Promise<void>
  /** Copies the disk of a volume, which must not be written to in the meantime. Without a pool, one with space is chosen. */
  pack(volumeId: string, format: 'qcow2' | 'vmdk', task: TaskContext, poolId: string | undefined): Promise<PackedDisk>
  /** Publishes the parts as one download, the export `id`. */
  offer(id: string, of: ResourceRef, fileName: string, parts: readonly ExportPart[]): void
  /** Deletes disks that were not published. */
  discard(parts: readonly ExportPart[]): Promise<void>
}

import type { Operation } from '../engine/engine.driver.ts'
import type { ArchiveFormat, BackupFileSystem } from './file.schema.ts'
import type { Entry } from './reader.parse.ts'

export interface ReaderSource {
  /** The NBD server of the backup. */
  socket: string
  disks: readonly { name: string; exportName: string; sizeBytes: number }[]
}

/** The files of one backup. A path is absolute within its file system, and leads through no link. */
export interface Reader {
  readonly fileSystems: BackupFileSystem[]
  /** Resolves when it can no longer be used, for whatever reason. */
  readonly ended: Promise<void>
  /** Throws `not_found`. */
  stat(fileSystem: string, path: Buffer): Promise<Entry>
  list(fileSystem: string, path: Buffer): Promise<{ entries: Entry[]; truncated: boolean }>
  /** A file, or a folder as an archive. It throws rather than end early. */
  read(fileSystem: string, path: Buffer, format: 'file' | ArchiveFormat): AsyncGenerator<Buffer>
}

/** How many `read`s a reader serves at once. */
export const MAX_DOWNLOADS = 5

/** Reads the file systems of guests, which the host's kernel never sees. */
export interface ReaderDriver {
  /** `close` is also required after a failure. */
  open(id: string, source: ReaderSource, operation: Operation): Promise<Reader>
  /** Idempotent; also for a reader of a service that was killed. */
  close(id: string): Promise<void>
  /** The readers that `close` has not been called for. */
  opened(): Promise<string[]>
}

import type { ByteRange } from '../../core/lib/block-map.ts'
import type { Failure } from './failure.rules.ts'

/** A list of damaged packs that is this long may be incomplete, so no backup is written until the target is repaired. */
export const MAX_DAMAGED_PACKS = 500

/** A directory in a mounted file system. Its parent must exist, so that nothing is written below an empty mount point. */
export interface DirectoryLocation {
  type: 'directory'
  path: string
}

export interface S3Location {
  type: 's3'
  /** Scheme, host and port, such as `https://s3.example.com`. Buckets are addressed by path. */
  endpoint: string
  region: string
  bucket: string
  /** Without a slash at either end; empty for the top of the bucket. */
  prefix: string
  accessKeyId: string
  secretAccessKey: string
  /** PEM; trusted instead of the public CAs. */
  caCertificate?: string | undefined
  /** The HTTP proxy to connect through, with the value of `Proxy-Authorization` and the CAs (PEM) that it adds. */
  proxy?: { url: string; authorization: string | undefined; ca: string[] | undefined } | undefined
  /** Object Lock in compliance mode: nobody can delete what is written for this many days. */
  lockDays?: number | undefined
  /** Reads a versioned bucket as it was at this time (ISO 8601). It is read-only, but can be copied from. */
  asOf?: string | undefined
}

export type RepositoryLocation = DirectoryLocation | S3Location

/** All that is needed to open a restic repository. It contains secrets. */
export interface Repository {
  location: RepositoryLocation
  passphrase: string
  /** Nothing but a reader's lock is written, and that only if the target accepts it. */
  readOnly?: boolean | undefined
  /** The damaged packs that are not yet repaired. New backups do not rely on them, and copies are refused. */
  damagedPacks?: string[] | undefined
}

/** A task's context fits. */
export interface Operation {
  signal: AbortSignal
  progress?(done: number, total: number, unit: 'steps' | 'bytes'): void
  log?(message: string): void
}

/** Applies to the traffic to and from the target. */
export interface BandwidthLimit {
  bytesPerSecond?: number | undefined
}

export interface TargetProbe {
  /** Null when the location is empty, and `init` can create a repository there. */
  repositoryId: string | null
  /** Whether the bucket has Object Lock enabled. */
  objectLock: boolean
}

export interface RepositoryUsage {
  usedBytes: number
  /** Of the file system; null for S3. */
  freeBytes: number | null
  capacityBytes: number | null
}

export interface DiskSource {
  /** Letters, digits, `-` and `_`. The disk `vda` is the file `/vda.raw` of the snapshot. */
  name: string
  /** Unix socket of the NBD server; not below /tmp. */
  socket: string
  exportName: string
  /** The exported dirty bitmap, which holds the changes since `parentId`. */
  bitmap?: string | undefined
  /** An encoded `BlockMap` of the changes that no bitmap holds. Without either, the whole disk is read. */
  changes?: string | undefined
  /** The backup fails if the export has another size. */
  sizeBytes: number
}

export interface BackupRequest extends BandwidthLimit {
  /** The id of the VM or host: restic's `hostname`. */
  subject: string
  /** When the data was captured (ISO 8601). */
  time: string
  /** Short texts that `list` returns, such as the name and the job: restic's tags. */
  labels: Record<string, string>
  disks: DiskSource[]
  /** Small files by name, without slashes; at most 32 MiB in total. */
  files: Record<string, Buffer>
  /** The backup that was made at the bitmaps' checkpoint. If it is gone or lacks a disk, everything is read. */
  parentId?: string | undefined
  /** Reads everything in spite of the bitmaps, and counts the changes that they missed. */
  audit?: boolean | undefined
  /** Called after the last read and before the snapshot is written. If it rejects, there is no backup. */
  afterRead?(): Promise<void>
}

/** A restic snapshot that this product wrote. */
export interface StoredBackup {
  /** 64 hexadecimal digits. A copy in another repository has another id. */
  id: string
  subject: string
  time: string
  labels: Record<string, string>
  disks: { name: string; sizeBytes: number }[]
  files: string[]
  /** What it added to the repository, after deduplication and compression. */
  addedBytes: number
}

export interface BackupResult {
  backup: StoredBackup
  readBytes: number
  /** Whether only the changes of every disk were read. */
  incremental: boolean
  /** With `audit`: chunks that changed although their bitmap says otherwise. This backup has them right. */
  untrackedChunks: number
}

export interface CheckOptions extends BandwidthLimit {
  /** Part `part` (from 1) of `of` (at most 256) of the data is read. */
  readData?: { part: number; of: number } | undefined
}

export interface DamagedBackup {
  id: string
  /** `files`: it has no disks. */
  lost: 'snapshot' | 'data' | 'files'
  /** A sentence for users. */
  reason: string
}

export interface CheckResult {
  /** What is wrong with the files of the repository, a sentence each. */
  problems: string[]
  /** Also those that are missing. */
  damagedPacks: string[]
  /** All snapshots that were checked. A backup that ends during the check is not among them. */
  backupIds: string[]
  /** Backups may stay damaged after `repair` has solved the problems. */
  damagedBackups: DamagedBackup[]
  /** An interrupted backup has left packs. */
  hasUnusedData: boolean
}

/** A backup that stays, and older ones of the same VM that are about to be deleted. */
export interface Replacement {
  backupId: string
  replacedIds: string[]
}

/** Why reads from an export have failed. */
export interface ExportProblems {
  lastError: { failure: Failure | undefined; message: string } | undefined
  isDamaged: boolean
  damagedPacks: string[]
  /** With `salvage`: what was served as zeros, by the name of the disk. */
  holes: Record<string, ByteRange[]>
}

export interface ExportRequest extends BandwidthLimit {
  /** Chosen by the caller: letters, digits and `-`, at most 48. */
  id: string
  backupId: string
  /** The export `changesName(disk)` omits what this backup has too; nothing, if it cannot be read. */
  sinceId?: string | undefined
  /** Serves zeros in place of damaged chunks. */
  salvage?: boolean | undefined
  /** The disks are read from start to end, and no guest waits behind what is read ahead. */
  isCopied?: boolean | undefined
}

/**
 * Writes and reads restic repositories, in processes of their own. Failures are `ApiError`s that users can read, and
 * `failureOf` tells them apart; an aborted call rejects with the signal's reason. Everything but an export ends with
 * the service, and leaves at most unused data, which `prune` removes.
 *
 * `backup`, `copy` and `check` share a repository. `forget`, `prune` and `repair` need it for themselves. A call that
 * finds a conflicting lock fails with `busy` at once: the caller decides whether to try again. An export never waits.
 */
export interface BackupEngine {
  /** Writes, reads and deletes a file unless the repository is read-only, and opens the repository if there is one. */
  probe(repository: Repository, operation: Operation): Promise<TargetProbe>
  /** Creates the repository, or opens the one that is there. Returns its id. */
  init(repository: Repository, operation: Operation): Promise<string>
  usage(repository: Repository, operation: Operation): Promise<RepositoryUsage>
  /** Makes a further passphrase open the repository. Idempotent. */
  addPassphrase(repository: Repository, passphrase: string, operation: Operation): Promise<void>
  /** Deletes the keys of a passphrase other than that of `repository`. Idempotent; `busy` while others use it. */
  revokePassphrase(repository: Repository, passphrase: string, operation: Operation): Promise<void>
  /** Oldest first, without the snapshots of other programs. Takes no lock. Starts a process, so keep the result. */
  list(repository: Repository, operation: Operation): Promise<StoredBackup[]>
  backup(repository: Repository, request: BackupRequest, operation: Operation): Promise<BackupResult>
  /** The small files of a backup. With `salvage`, a damaged one is taken from another backup or omitted, which is logged. */
  readFiles(
    repository: Repository,
    backupId: string,
    operation: Operation,
    options?: Pick<ExportRequest, 'salvage'>,
  ): Promise<Record<string, Buffer>>
  /**
   * Serves the disks of a backup read-only by NBD, each under its name, and returns the Unix socket, which root and
   * QEMU may open. It outlives the service, is restarted when it fails, and ends with `stopExport` or the host.
   * Starting an id that runs returns its socket.
   */
  startExport(repository: Repository, request: ExportRequest, operation: Operation): Promise<string>
  /** Call it before `stopExport`. */
  exportProblems(id: string): Promise<ExportProblems>
  /** An unknown id is not an error. */
  stopExport(id: string): Promise<void>
  /** Ids of the exports on this host. */
  exports(): Promise<string[]>
  /** Deletes backups; unknown ids are ignored. `prune` frees their space. */
  forget(repository: Repository, backupIds: string[], operation: Operation): Promise<void>
  prune(repository: Repository, options: BandwidthLimit, operation: Operation): Promise<void>
  /** Checks the structure, and reads a part of the data and the `damagedPacks`. It also works without write access. */
  check(repository: Repository, options: CheckOptions, operation: Operation): Promise<CheckResult>
  /**
   * Reads the data that each backup does not share with those that it replaces, and fails with `damaged` if it cannot.
   * After a success, the backup is intact if any of those is.
   */
  readReplacements(repository: Repository, replacements: Replacement[], operation: Operation): Promise<void>
  /**
   * Drops damaged and missing chunks from the index, so that the next backups store them again. Rebuilds the index,
   * deletes damaged snapshot files, and restores the config or the key file from this host's copy.
   */
  repair(repository: Repository, damagedPacks: string[], operation: Operation): Promise<void>
  /** Copies the backups that `to` lacks: all, or those named. */
  copy(
    repository: Repository,
    options: BandwidthLimit & { to: Repository; backupIds?: string[] | undefined },
    operation: Operation,
  ): Promise<void>
  /**
   * Locks all current objects for at least `lockDays` from now, because new backups rely on old data. Call it daily.
   * `init`, `prune`, `repair` and `copy` include it. Does nothing without `lockDays`.
   */
  extendObjectLock(repository: Repository, operation: Operation): Promise<void>
}

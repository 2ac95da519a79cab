import { ApiError } from '../api/errors.ts'

/** An entry with its JSON value; callers parse it with the schema of its kind. */
export interface Entry {
  key: string
  value: unknown
  /** Store revision of the last change of this key; the source of ETags. */
  revision: number
  /** Store revision at which the key was created. */
  createRevision: number
}

export type Operation = { op: 'put'; key: string; value: unknown; lease?: string } | { op: 'delete'; key: string }

/** `revision` 0 requires that the key does not exist. */
export interface Condition {
  key: string
  revision: number
}

export type CommitResult = { ok: true; revision: number } | { ok: false; conflicts: string[] }

export interface Change {
  type: 'put' | 'delete'
  key: string
  /** Absent for a deletion. */
  value?: unknown
  revision: number
}

/** Thrown by `watch` when `fromRevision` is older than the history: list the entries again. */
export class CompactedError extends Error {
  readonly oldest: number

  constructor(oldest: number) {
    super(`history before revision ${oldest} is gone, list again`)
    this.name = 'CompactedError'
    this.oldest = oldest
  }
}

/**
 * Thrown by `commit` when the cluster stopped responding: the commit may have succeeded, or may still do so. Cleaning
 * up after such a commit must not delete what it refers to; the next start finds out.
 */
export class OutcomeUnknownError extends ApiError {
  constructor(cause?: unknown) {
    super(
      'unavailable',
      'The cluster stopped responding. The change may have been saved: check before you try again.',
      { cause },
    )
    this.name = 'OutcomeUnknownError'
  }
}

/** Thrown by `commit` when the cluster has accepted it, but the copy of this host does not follow: its disk may be full. */
export class CopyBehindError extends OutcomeUnknownError {
  constructor(cause?: unknown) {
    super(cause)
    this.name = 'CopyBehindError'
    this.message = 'The change was saved in the cluster, but this host cannot update its copy. Check its free space.'
  }
}

/** Keys of a lease are deleted when it is not renewed for `ttlSeconds`, which may be longer than requested. */
export interface Lease {
  id: string
  ttlSeconds: number
}

/**
 * The only place of durable configuration: a key-value store with revisions, modelled on etcd, so that SQLite (single
 * host) and etcd (cluster) pass the same conformance suite. A returned commit survives a crash at any moment. Keys are
 * `/limiquantix/v1/<kind>/<id>`.
 */
export interface Store {
  get(key: string): Promise<Entry | undefined>
  /** All entries whose key starts with `prefix`, in key order, with the revision at which they were read. */
  list(prefix: string, options?: { after?: string; limit?: number }): Promise<{ entries: Entry[]; revision: number }>
  /** Applies all operations, or none when a condition does not hold. */
  commit(operations: Operation[], conditions?: Condition[]): Promise<CommitResult>
  /** Changes under `prefix` with a revision greater than `fromRevision`, until `signal` is aborted. */
  watch(prefix: string, fromRevision: number, signal: AbortSignal): AsyncIterable<Change>
  grantLease(ttlSeconds: number): Promise<Lease>
  keepAlive(lease: string): Promise<void>
  revokeLease(lease: string): Promise<void>
  close(): Promise<void>
}

import type { Logger } from 'pino'
import type { Endpoint, TlsFiles } from '../../../system/etcd/client.ts'
import type { Store } from '../store.ts'

/**
 * The store of a cluster. etcd orders commits; reads, lists and watches are served from this host's copy, and need
 * neither the network nor quorum. Revisions are the same on all hosts and never decrease. `commit` resolves when the
 * local copy has the commit too. It throws `unavailable` immediately, with the reason, while the cluster has no quorum,
 * and `OutcomeUnknownError` when the cluster stopped responding during the commit. That is a `CopyBehindError` when
 * only the copy lacks the commit.
 */
export interface ReplicatedStore extends Store {
  /** True when changes can be made, otherwise why not, as a sentence for operators. */
  writable(): true | string
  /** How much of its quota the database of the cluster takes, from 0 to 1. At 1, no lease can be renewed. */
  fullness(): number
  /** The etcd cluster id of the copy, once there is one. */
  cluster(): bigint | undefined
  /**
   * Increases each time the cluster is recovered from a loss of quorum. Undefined right after a recovery, while the
   * copy is still of the previous cluster.
   */
  generation(): Promise<number | undefined>
  /** Whether another host has deleted what `isOwn` names. The copy then stays at the state before that. */
  isRemoved(): boolean
  /**
   * Resolves when this host's copy has everything that was committed before the call. Rejects when `signal` is aborted.
   */
  synced(signal: AbortSignal): Promise<void>
  /** As in `SqliteStore`, for this host's copy. */
  scrubOnce(): void
  /** The voting members, nearest first. The store fails over to the next one when one does not respond. */
  setEndpoints(endpoints: readonly Endpoint[]): void
}

export interface ReplicatedStoreOptions {
  /**
   * SQLite file of this host's copy. That of a single host is replaced by the content of etcd; another cluster is not
   * followed.
   */
  path: string
  /** This host, below whose key each commit leaves its mark. */
  hostId: string
  endpoints: readonly Endpoint[]
  /** Absent only where etcd listens without TLS: in tests. */
  tls?: TlsFiles | undefined
  /** Whether this is the record that makes the host a member. */
  isOwn?: ((key: string) => boolean) | undefined
  log: Pick<Logger, 'info' | 'warn' | 'error'>
  /** Minimum number of revisions that `watch` can go back, unless their values are large. */
  keepRevisions?: number | undefined
  /** Called when `writable()` changes. */
  onWritable?: ((writable: true | string) => void) | undefined
}

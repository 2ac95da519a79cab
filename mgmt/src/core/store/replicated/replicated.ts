import type { Logger } from 'pino'
import type { Endpoint, TlsFiles } from '../../../system/etcd/client.ts'
import type { Store } from '../store.ts'

/**
 * The store of a cluster. etcd decides commits; reads, lists and watches come from this host's copy, and need neither
 * the network nor a majority. Revisions are the same on all hosts and never go back.
 *
 * `commit` resolves when the own copy has the commit too. It throws `unavailable` at once, with the reason, while the
 * cluster cannot decide anything, and `OutcomeUnknownError` when it stopped to respond in the middle. That is a
 * `CopyBehindError` when only the copy lacks the commit.
 */
export interface ReplicatedStore extends Store {
  /** True when changes can be made, otherwise why not, as a sentence for operators. */
  writable(): true | string
  /** etcd's number of the cluster that the copy is of, as soon as there is one. */
  cluster(): bigint | undefined
  /** Grows when some hosts continue the cluster without the others. Undefined when they just did, and the copy is of the one before. */
  generation(): Promise<number | undefined>
  /** Whether another host has deleted what `isOwn` names. The copy then stays at the state before that. */
  isRemoved(): boolean
  /**
   * Resolves when this host's copy has everything that was committed before the call. Rejects when `signal` is aborted.
   */
  synced(signal: AbortSignal): Promise<void>
  /** Members that decide, the nearest first. The store continues with the next one when one does not respond. */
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
  /** Minimum number of revisions that `watch` can go back. */
  keepRevisions?: number | undefined
  /** Called when `writable()` changes. */
  onWritable?: ((writable: true | string) => void) | undefined
}

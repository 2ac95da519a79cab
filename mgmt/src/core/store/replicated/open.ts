import { setTimeout as delay } from 'node:timers/promises'
import { EtcdError, toBase64 } from '../../../system/etcd/client.ts'
import { ApiError } from '../../api/errors.ts'
import { history } from '../history.ts'
import { checkOperations } from '../operations.ts'
import { CopyBehindError, OutcomeUnknownError } from '../store.ts'
import { committer } from './commit.ts'
import { connection as connect } from './connection.ts'
import { openCopy } from './copy.ts'
import { feed } from './feed.ts'
import { GENERATION, HeaderResponse, KeepAliveResponse, LeaseResponse, ORIGIN, RangeResponse } from './messages.ts'
import type { ReplicatedStore, ReplicatedStoreOptions } from './replicated.ts'

/** How long a commit that etcd has accepted waits for this host's copy. */
const CATCH_UP_MS = 10_000
const RETRY_MS = 250

/** Opens this host's copy; the cluster is not needed for that. */
export function openReplicatedStore(options: ReplicatedStoreOptions): ReplicatedStore {
  const { path, hostId, log, keepRevisions = 10_000, isOwn = () => false } = options
  const copy = openCopy(path, keepRevisions)
  /** Undefined before anything was copied. */
  const cluster = () => copy.origin()?.cluster || undefined
  const isOurs = (other: bigint) => (cluster() ?? other) === other
  const connection = connect({ ...options, isOurs })
  const { watch, advance, advanced } = history(copy, connection.closed)
  const { origin, isRemoved, ended } = feed({ connection, copy, isOurs, isOwn, advance, log })
  const commit = committer(connection, hostId, isOurs)

  /** Waits until the copy has a revision, so that clients read their own writes. */
  const reached = async (isReached: () => boolean, signal: AbortSignal) => {
    const until = AbortSignal.any([signal, connection.closed])
    while (!isReached()) await advanced(until)
  }
  const caughtUp = async (revision: number, isSaved = false) => {
    const isThere = () => copy.revision() >= revision
    await reached(() => isThere() || isRemoved(), AbortSignal.timeout(CATCH_UP_MS)).catch(error => {
      throw isSaved ? new CopyBehindError(error) : new OutcomeUnknownError(error)
    })
    if (!isThere()) throw new OutcomeUnknownError()
  }
  /** Throws `unavailable` immediately while the cluster has no quorum. */
  const ready = async () => {
    if (isRemoved()) throw new ApiError('unavailable', 'This host was removed from the cluster, and is leaving it.')
    const writable = connection.writable() === true || (await connection.check())
    if (writable !== true) throw new ApiError('unavailable', writable)
    await reached(() => origin() !== undefined, AbortSignal.timeout(CATCH_UP_MS)).catch(cause => {
      throw new ApiError('unavailable', 'This host is still loading the cluster configuration.', { cause })
    })
    return origin()?.offset ?? 0
  }

  return {
    writable: connection.writable,
    fullness: connection.fullness,
    cluster,
    isRemoved,
    setEndpoints: connection.setEndpoints,
    watch,
    scrubOnce: copy.scrubOnce,

    async get(key) {
      return copy.get(key)
    },

    async list(prefix, { after = '', limit = -1 } = {}) {
      return copy.list(prefix, after, limit)
    },

    async commit(operations, conditions = []) {
      checkOperations(operations)
      const offset = await ready()
      const changes = operations.some(({ op, key }) => op === 'put' || copy.get(key) !== undefined)
      const result = await commit(operations, conditions, { offset, changes })
      await caughtUp(result.revision, result.ok && changes)
      return result.ok ? { ok: true, revision: result.revision } : { ok: false, conflicts: result.conflicts }
    },

    async synced(signal) {
      for (;;) {
        signal.throwIfAborted()
        try {
          const { header } = await connection.call('kv/range', { key: toBase64(ORIGIN) }, HeaderResponse)
          await reached(() => origin() !== undefined, signal)
          if (!isOurs(header.cluster_id)) throw new EtcdError('this member belongs to another cluster', 'unreachable')
          return await reached(() => copy.revision() >= header.revision + (origin()?.offset ?? 0), signal)
        } catch (error) {
          if (!(error instanceof EtcdError)) throw error
          await delay(RETRY_MS, undefined, { signal })
        }
      }
    },

    async generation() {
      const { header, kvs } = await connection.call('kv/range', { key: toBase64(GENERATION) }, RangeResponse)
      return isOurs(header.cluster_id) ? Number(kvs[0]?.value ?? 1) : undefined
    },

    async grantLease(ttlSeconds) {
      if (!(ttlSeconds > 0)) throw new RangeError('a lease needs a time to live')
      await ready()
      const { ID, TTL } = await connection.call('lease/grant', { TTL: Math.ceil(ttlSeconds) }, LeaseResponse)
      return { id: ID, ttlSeconds: TTL }
    },

    async keepAlive(lease) {
      const { result } = await connection.call('lease/keepalive', { ID: lease }, KeepAliveResponse)
      if (result.TTL === 0) throw new Error(`there is no lease ${lease}`)
    },

    async revokeLease(lease) {
      const offset = await ready()
      try {
        const { header } = await connection.call('lease/revoke', { ID: lease }, HeaderResponse)
        await caughtUp(header.revision + offset)
      } catch (error) {
        if (!/lease not found/.test(String(error))) throw error
      }
    },

    async close() {
      if (connection.closed.aborted) return
      await connection.close()
      await ended
      copy.close()
    },
  }
}

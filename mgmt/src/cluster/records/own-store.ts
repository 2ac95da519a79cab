import { isDeepStrictEqual } from 'node:util'
import { putsOf, readShared, recordIn, recordsIn, watchAll } from '../../core/kinds/raw-records.ts'
import { kindOf, leaderOf, pathOf, type RawRecord, scopeOf } from '../../core/kinds/scope.rules.ts'
import type { ReplicatedStore } from '../../core/store/replicated/replicated.ts'
import { type Change, CompactedError, type Operation, type Store } from '../../core/store/store.ts'
import type { Workers } from '../../core/workers/workers.ts'
import { memberKey } from '../membership/member.store.ts'
import { isForAll, isSharedPool, isWitnessRecord, ownerOf, withOwner } from './shared-records.ts'

/**
 * The records that a host needs on its own: those that belong to it, and those of all hosts: accounts, bridged
 * networks, shared pools. Settings of a resource that was deleted tell every host to remove what is left of it.
 */
export function recordsToTake(records: readonly RawRecord[], hostId: string): RawRecord[] {
  const isWitness = records.some(record => record.id === hostId && isWitnessRecord(record))
  const taken = records.flatMap(record => {
    // A witness would try to connect to shared pools after it has left.
    if (isWitness && isSharedPool(record)) return []
    const scope = scopeOf(record)
    if (scope === 'installation' || scope === 'shared' || ownerOf(record) === hostId) return record
    return isForAll(record) ? withOwner(record, hostId) : []
  })
  const own = new Set(taken.map(pathOf))
  const ofOthers = new Set(records.map(pathOf).filter(path => !own.has(path)))
  const settings = records.filter(record => {
    const resource = leaderOf(record)
    return resource !== undefined && !ofOthers.has(resource)
  })
  return [...taken, ...settings]
}

/**
 * Copies everything into this host's own store that it needs to continue alone: it may leave, be removed while it is
 * disconnected, or be rolled back to a version without clusters. Resolves with false when this host is no longer a
 * member; its records are then deleted in the cluster, and kept here.
 */
export async function keepOwnRecords(
  { hostStore, hostId }: { hostStore: Store; hostId: string },
  from: ReplicatedStore,
): Promise<boolean> {
  const { entries } = await readShared(from)
  // Missing records in a copy that was never read from the cluster have no meaning.
  if (from.cluster() === undefined) return true
  if (!entries.some(({ key }) => key === memberKey(hostId))) return false
  const before = new Map((await readShared(hostStore)).entries.map(({ key, value }) => [key, value]))
  const operations: Operation[] = putsOf(recordsToTake(recordsIn(entries), hostId))
  const wanted = new Set(operations.map(({ key }) => key))
  const changes = [
    ...operations.filter(each => each.op === 'put' && !isDeepStrictEqual(before.get(each.key), each.value)),
    ...[...before.keys()].filter(key => !wanted.has(key)).map(key => ({ op: 'delete' as const, key })),
  ]
  if (changes.length > 0) await hostStore.commit(changes)
  return true
}

/** Whether a change of the shared records concerns this host's own store: not if it is a record of another host. */
export function concernsOwnStore({ type, key, value }: Change, hostId: string): boolean {
  if (key === memberKey(hostId)) return true
  const record = recordIn({ key, value })
  if (record === undefined || scopeOf(record) === 'cluster') return false
  const owner = type === 'put' ? ownerOf(record) : undefined
  // The record may have been shared until now.
  return owner === undefined || owner === hostId || kindOf(record)?.sharedIf !== undefined
}

/** Collects changes for this host's own store, so that everything is only read when there are some. */
export function watchForOwnStore(store: Store, hostId: string, workers: Workers) {
  let isStale = true
  workers.addStream('own-records', {
    title: 'Following changes of the records of this host',
    maxRetryMs: 1_000,
    async run({ signal, connected }) {
      const started = () => {
        isStale = true
        connected()
      }
      try {
        for await (const change of watchAll(store, signal, started)) isStale ||= concernsOwnStore(change, hostId)
      } catch (error) {
        // The store was exchanged, or the history was deleted.
        if (!(error instanceof CompactedError)) throw error
      }
    },
  })
  return {
    /** Whether there were changes since the last call. */
    take(): boolean {
      const was = isStale
      isStale = false
      return was
    },
    /** Keeps the changes, because they could not be stored. */
    again() {
      isStale = true
    },
  }
}

import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { ALL_RECORDS } from '../../core/store/keys.ts'
import type { ReplicatedStore } from '../../core/store/replicated/replicated.ts'
import type { Change, Operation, Store } from '../../core/store/store.ts'
import type { HostRecord } from '../join/join.plan.ts'
import { MEMBERS, memberKey } from '../membership/member.store.ts'
import { isOfInstallation, isOnlyOfCluster, resourceOf } from './settings.rules.ts'
import { isForAll, pathOf, putsOf, readShared, recordsIn } from './shared-records.ts'

const RETRY_MS = 1_000
const NAMES = `${ALL_RECORDS}names/`
const SETTINGS = `${ALL_RECORDS}settings/`
const Owned = z.looseObject({ hostId: z.string() })
/** Types that only a cluster has. */
const OF_CLUSTERS = ['members', 'removals']
/** Types that hosts use of each other. */
const FOR_ALL = ['networks', 'pools']

/**
 * The records that a host needs on its own: those that belong to it, and those of all hosts: accounts, bridged
 * networks, shared pools. Settings of a resource that was deleted tell every host to remove what is left of it.
 */
export function recordsToTake(records: readonly HostRecord[], hostId: string): HostRecord[] {
  const taken = records.flatMap(record => {
    const { kind, id, value } = record
    if (OF_CLUSTERS.includes(kind)) return []
    if (kind === 'settings') return isOfInstallation(id) ? record : []
    const owner = Owned.safeParse(value).data?.hostId
    if (owner === undefined || owner === hostId) return record
    return isForAll(record) ? { ...record, value: { ...(value as object), hostId } } : []
  })
  const own = new Set(taken.map(pathOf))
  const ofOthers = new Set(records.map(pathOf).filter(path => !own.has(path)))
  const settings = records.filter(record => {
    const resource = resourceOf(record)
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
  // A name changes with its record.
  if (key.startsWith(MEMBERS) || key.startsWith(NAMES)) return false
  if (key.startsWith(SETTINGS) && isOnlyOfCluster(key.slice(SETTINGS.length))) return false
  const owner = type === 'put' ? Owned.safeParse(value).data?.hostId : undefined
  // All hosts use bridged networks and shared pools.
  return owner === undefined || owner === hostId || FOR_ALL.some(kind => key.startsWith(`${ALL_RECORDS}${kind}/`))
}

/** Collects changes for this host's own store, so that everything is only read when there are some. */
export function watchForOwnStore(store: Store, hostId: string, signal: AbortSignal) {
  let isStale = true
  const watch = async () => {
    while (!signal.aborted) {
      try {
        const { revision } = await store.list(MEMBERS, { limit: 1 })
        isStale = true
        for await (const change of store.watch(ALL_RECORDS, revision, signal))
          isStale ||= concernsOwnStore(change, hostId)
      } catch {
        // The store was exchanged, or the history was deleted.
      }
      await delay(RETRY_MS, undefined, { signal, ref: false }).catch(() => {})
    }
  }
  void watch()
  return {
    /** Whether there were changes since the last call. */
    take(): boolean {
      const was = isStale
      isStale = false
      return was
    },
    /** They could not be stored. */
    again() {
      isStale = true
    },
  }
}

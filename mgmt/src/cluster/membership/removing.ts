import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { deletesOf, putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { pathOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import { type Step, transact } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { commitInBatches } from '../records/batches.ts'
import { heirOf, inheritedFrom, isWitnessRecord, recordsOfHost, withFollowers } from '../records/shared-records.ts'
import { deletedItemsWith, isInBin, leftInSharedPools } from '../records/shared-volumes.ts'
import { memberKey } from './member.store.ts'

/** How often others may change what is removed. */
const ATTEMPTS = 5
/** Hosts that were declared gone and whose records are not all removed yet, by their ids. */
const removalRecord = defineRecord({ key: 'removals/', schema: z.strictObject({}), scope: 'cluster' })

export interface Removed {
  removed: RawRecord[]
  forwardedBy: RawRecord[]
}

/** `volumeOwnerId` gets the volumes and images of a lost host in shared pools; a leaving host keeps them. */
async function remove(store: Store, hostId: string, volumeOwnerId?: string): Promise<Removed> {
  const removed = new Map<string, RawRecord>()
  const forwardedBy = new Map<string, RawRecord>()
  const member = memberKey(hostId)
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const { entries } = await readShared(store)
    const all = recordsIn(entries)
    // The host has joined again, with all that it has.
    const isBack = volumeOwnerId !== undefined && entries.some(({ key }) => key === member)
    const heirId = heirOf(all, hostId) ?? all.find(({ kind, id }) => kind === 'members' && id !== hostId)?.id
    const isForWitness = all.some(record => record.id === volumeOwnerId && isWitnessRecord(record))
    const keeperId = isForWitness ? heirId : volumeOwnerId
    const passing = keeperId === undefined ? [] : leftInSharedPools(all, hostId, keeperId)
    const deletedItems = deletedItemsWith(all, passing, keeperId ?? hostId)
    const passed = new Set([...passing, ...withFollowers(deletedItems, all)].map(pathOf))
    const removing = recordsOfHost(all, hostId).filter(record => !passed.has(pathOf(record)))
    const inherited = heirId === undefined ? [] : inheritedFrom(all, hostId, heirId)
    const changes = [...putsOf([...inherited, ...deletedItems, ...passing]), ...deletesOf(removing)]
    if (!isBack) {
      for (const record of passing.filter(each => !isInBin(each))) forwardedBy.set(pathOf(record), record)
      for (const record of removing) removed.set(pathOf(record), record)
    }
    if (isBack || (await commitInBatches(store, [...changes, { op: 'delete', key: member }], entries, [member])))
      return { removed: [...removed.values()], forwardedBy: [...forwardedBy.values()] }
  }
  throw new ApiError('unavailable', 'The cluster is changing too fast. Try again.')
}

/**
 * Removes the records of an earlier attempt, or all records of a leaving host. Another host gets the bridged networks
 * and shared pools that belonged to it, because all hosts use them. It remains a member until all records are removed,
 * so that another host can remove it after an interruption.
 */
export const removeRecordsOf = async (store: Store, hostId: string): Promise<void> => void (await remove(store, hostId))

const finish = async (store: Store, hostId: string, newOwnerId: string): Promise<Removed> => {
  const done = await remove(store, hostId, newOwnerId)
  await openRecords(store, removalRecord).delete(hostId)
  return done
}

/**
 * Removes a host that no longer exists; `newOwnerId` gets its volumes and images in shared pools. Its membership is
 * deleted before its records: if the host returns, it sees that it was removed, and does not delete its own copies of
 * them. After an interruption it is not listed any more, so `finishRemovals` does the rest.
 */
export async function removeGoneHost(
  store: Store,
  hostId: string,
  newOwnerId: string,
  more: readonly Step[] = [],
): Promise<Removed> {
  await transact(store, [
    ...more,
    openRecords(store, removalRecord).putting(hostId, {}),
    openRecords(store, memberRecord).deleting(hostId),
  ])
  return await finish(store, hostId, newOwnerId)
}

/** Without it, names would stay taken, and the volumes in shared pools could not be used. */
export async function finishRemovals(store: Store, newOwnerId: string): Promise<void> {
  for (const hostId of await openRecords(store, removalRecord).ids()) await finish(store, hostId, newOwnerId)
}

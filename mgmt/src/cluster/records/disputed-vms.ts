import { readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { pathOf } from '../../core/kinds/scope.rules.ts'
import type { Store } from '../../core/store/store.ts'
import { disputedFileRecord } from '../../storage/disputed.kind.ts'
import { disputedRecord, type Leftover, leftoverRecord, powerRecord } from '../failover/vm-failover.kind.ts'
import { leftInSharedPools } from './shared-volumes.ts'
import { isVm, partsOf } from './vm-parts.rules.ts'

type Own = { hostStore: Store; hostId: string }

/**
 * A host that has lost its membership cannot find out what the cluster does with its VMs and volumes. Marks the volumes
 * and images that a removal gives away, each VM with such a volume, and those that `lastCopy` shows to be recoverable.
 */
export async function markDisputedVms({ hostStore, hostId }: Own, lastCopy?: Store): Promise<void> {
  const records = recordsIn((await readShared(hostStore)).entries)
  const files = leftInSharedPools(records, hostId, hostId)
  for (const { id } of files) await openRecords(hostStore, disputedFileRecord).put(id, {})
  const givenAway = new Set(files.map(pathOf))
  const recoverable = new Set(lastCopy && (await openRecords(lastCopy, powerRecord).ids()))
  for (const vm of records.filter(isVm))
    if (recoverable.has(vm.id) || partsOf(vm).some(path => givenAway.has(path)))
      await openRecords(hostStore, disputedRecord).put(vm.id, {})
}

/** A host only joins a cluster that has none of its VMs, and uses none of their volumes. */
export async function endDisputes(hostStore: Store): Promise<void> {
  for (const marks of [disputedRecord, disputedFileRecord].map(type => openRecords(hostStore, type)))
    for (const id of await marks.ids()) await marks.delete(id)
}

/** A host that leaves still has to discard the VMs that were taken from it, which it may be running. */
export async function keepLeftovers(
  { hostStore, hostId }: Own,
  lastCopy: Store,
  later: readonly Leftover[] = [],
): Promise<void> {
  for (const each of [...(await leftoversOn(lastCopy, hostId)), ...later])
    await openRecords(hostStore, leftoverRecord).put(`${each.vmId}-${each.hostId}`, each)
}

export const leftoversOn = async (store: Store, hostId: string): Promise<Leftover[]> =>
  (await openRecords(store, leftoverRecord).listReadable()).flatMap(({ value }) =>
    value.hostId === hostId ? value : [],
  )

import { readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { pathOf } from '../../core/kinds/scope.rules.ts'
import type { Store } from '../../core/store/store.ts'
import { disputedRecord, leftoverRecord, powerRecord } from '../../vms/failover/failover.kind.ts'
import { leftInSharedPools } from './shared-volumes.ts'
import { isVm, partsOf } from './vm-parts.rules.ts'

type Own = { hostStore: Store; hostId: string }

/**
 * A host that has lost its membership cannot find out what the cluster does with its VMs and volumes. Marks each VM
 * with a volume that a removal gives away, and those that `lastCopy` shows to be recoverable.
 */
export async function markDisputedVms({ hostStore, hostId }: Own, lastCopy?: Store): Promise<void> {
  const records = recordsIn((await readShared(hostStore)).entries)
  const givenAway = new Set(leftInSharedPools(records, hostId, hostId).map(pathOf))
  const recoverable = new Set(lastCopy && (await openRecords(lastCopy, powerRecord).ids()))
  for (const vm of records.filter(isVm))
    if (recoverable.has(vm.id) || partsOf(vm).some(path => givenAway.has(path)))
      await openRecords(hostStore, disputedRecord).put(vm.id, {})
}

/** A host only joins a cluster that has none of its VMs, and uses none of their volumes. */
export async function endDisputes(hostStore: Store): Promise<void> {
  const disputed = openRecords(hostStore, disputedRecord)
  for (const id of await disputed.ids()) await disputed.delete(id)
}

/** A host that leaves still has to discard the VMs that were taken from it, which it may be running. */
export async function keepLeftovers({ hostStore, hostId }: Own, lastCopy: Store): Promise<void> {
  for (const { id, value } of await openRecords(lastCopy, leftoverRecord).listReadable())
    if (value.hostId === hostId) await openRecords(hostStore, leftoverRecord).put(id, value)
}

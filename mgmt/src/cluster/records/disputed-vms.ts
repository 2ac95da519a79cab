import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { disputedRecord, powerRecord } from '../../vms/failover/failover.kind.ts'
import { vmKind } from '../../vms/vm.kind.ts'

/**
 * A host that was removed in its absence cannot always find out which of its VMs other hosts have taken over. Marks all
 * candidates, so that it does not start them automatically.
 */
export async function markDisputedVms(lastCopy: Store, hostStore: Store): Promise<void> {
  for (const id of await openRecords(lastCopy, powerRecord).ids())
    if (await readKind(hostStore, vmKind).has(id)) await openRecords(hostStore, disputedRecord).put(id, {})
}

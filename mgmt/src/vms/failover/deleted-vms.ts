import { deletedRecord } from '../../cluster/failover/vm-failover.kind.ts'
import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import type { StoredVm } from '../vm.store.ts'

/** So many deletions are remembered. The oldest are dropped in batches, so that they are rarely read. */
const KEPT = 1_000
const BATCH = 50

/** To be called before the record of a VM is deleted. It is idempotent. */
export async function noteDeleted({ store }: Pick<Core, 'store'>, vm: StoredVm): Promise<void> {
  if ((await openRecords(store, memberRecord).ids()).length < 2) return
  const notes = openRecords(store, deletedRecord)
  const isFull = (await notes.ids()).length >= KEPT + BATCH
  const oldest = isFull ? (await notes.listReadable()).sort((a, b) => a.revision - b.revision).slice(0, BATCH) : []
  const others = oldest.filter(({ id }) => id !== vm.id)
  await transact(store, [
    ...others.map(({ id }) => notes.deleting(id)),
    notes.putting(vm.id, { createdAt: vm.createdAt }),
  ])
}

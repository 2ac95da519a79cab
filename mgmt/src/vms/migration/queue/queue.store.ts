import {
  type Reservation,
  reservationRecord,
  reservationSentinel,
} from '../../../cluster/placement/reservation.kind.ts'
import { openRecords, openSingleton } from '../../../core/kinds/record-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import type { Store } from '../../../core/store/store.ts'

/** The reservations of all hosts. */
export function queueStore(store: Store) {
  const records = openRecords(store, reservationRecord)
  const sentinel = openSingleton(store, reservationSentinel)
  return {
    async read() {
      // The sentinel first: the reservations are then at least as new as its revision.
      const revision = (await sentinel.get())?.revision ?? 0
      return { revision, reservations: await records.listReadable() }
    },
    /** False when any reservation was written since `read` returned `revision`. */
    put: async (id: string, reservation: Reservation, revision: number): Promise<boolean> =>
      (await transact(store, [records.putting(id, reservation), sentinel.putting({ lastId: id }, revision)])) !==
      undefined,
    /** Also voids a `put` whose outcome is unknown. */
    async delete(id: string): Promise<void> {
      await transact(store, [records.deleting(id), sentinel.putting({ lastId: id })])
    },
  }
}

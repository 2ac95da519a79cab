import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import type { HostStatus, IncomingVm } from './placement.port.ts'
import { reservationRecord } from './reservation.kind.ts'
import { isValid, toIncoming } from './reservation.rules.ts'

/** The VMs that any host is migrating, or has queued for that. */
export async function reservedVms(store: Store, hosts: readonly HostStatus[]): Promise<IncomingVm[]> {
  const all = await openRecords(store, reservationRecord).listReadable()
  return all.flatMap(({ value }) => (isValid(value, hosts) ? [toIncoming(value)] : []))
}

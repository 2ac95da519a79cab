import { defineRecord } from '../../../core/kinds/declarations.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'
import { leaseRecord } from '../../../model/members/failover.kind.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import { poolFencingRecord } from '../../../storage/fencing/fence.kind.ts'
import { volumeKind } from '../../../storage/storage.kind.ts'
import { Registration } from './storage-fencing.schema.ts'

/** By `registrationId`. */
const registrationRecord = defineRecord({ key: 'pool-registrations/', schema: Registration, scope: 'cluster' })
export const registrationId = (hostId: string, poolId = ''): string => `${hostId}-${poolId}`

export const storageFencingStore = (store: Store) => ({
  settings: openRecords(store, poolFencingRecord),
  registrations: openRecords(store, registrationRecord),
  leases: openRecords(store, leaseRecord),
})

export interface VmDisk {
  readonly volumeId: string
  /** Undefined when the volume has no record. */
  readonly poolId: string | undefined
}

/** Where a VM may write; undefined when it was deleted. A volume that is being moved is listed with both pools. */
export async function disksOf(store: Store, vmId: string): Promise<VmDisk[] | undefined> {
  const vm = await readKind(store, vmKind).get(vmId)
  if (vm === undefined) return undefined
  const disks: VmDisk[] = []
  for (const { volumeId } of vm.config.disks) {
    const { poolId, leftIn } = (await readKind(store, volumeKind).get(volumeId))?.config ?? {}
    disks.push({ volumeId, poolId }, ...(leftIn ? [{ volumeId, poolId: leftIn.poolId }] : []))
  }
  return disks
}

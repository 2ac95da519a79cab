import { ApiError, notFound } from '../core/api/errors.ts'
import { type CachedRecords, cachedRecords, recordIndex } from '../core/kinds/cached-records.ts'
import type { StoredRecord } from '../core/kinds/declarations.ts'
import { openKind, type RecordKeeper } from '../core/kinds/kind-store.ts'
import { claimAmong } from '../core/kinds/names.ts'
import type { Write } from '../core/kinds/transaction.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import type { VmConfig } from '../model/vms/vm.schema.ts'

export type StoredVm = StoredRecord<VmConfig>

export interface VmRecords extends CachedRecords<VmConfig> {
  /** All records. Throws `unavailable` until `load` has succeeded, because resources would appear to be unused. */
  complete(): Iterable<StoredVm>
  /** Those of `complete` that use a volume, an image or a network. */
  usersOf(resourceId: string): StoredVm[]
  /** Throws `not_found`, but `unavailable` until `load` has succeeded: the VM would appear to be deleted. */
  known(id: string): StoredVm
  /** The part of a commit that gives a VM a static address. */
  claimAddress(): Promise<Write>
}

export function vmRecords(core: RecordKeeper): VmRecords {
  const users = recordIndex(({ config: { disks, nics, cdromImageId, driversImageId } }: StoredVm) => [
    ...disks.map(({ volumeId }) => volumeId),
    ...nics.map(({ networkId }) => networkId),
    ...[cdromImageId, driversImageId].flatMap(id => id ?? []),
  ])
  const records = cachedRecords(core, vmKind, openKind(core, vmKind), users)
  let isLoaded = false
  const stillLoading = () => new ApiError('unavailable', 'The service is still reading its VMs. Try again in a moment.')
  return {
    ...records,
    async load(signal) {
      await records.load(signal)
      isLoaded = true
    },
    claimAddress: () => claimAmong(core.store, 'addresses'),
    complete() {
      if (!isLoaded) throw stillLoading()
      return records.all()
    },
    usersOf(resourceId) {
      if (!isLoaded) throw stillLoading()
      return users.of(resourceId)
    },
    known(id) {
      const record = records.find(id)
      if (record === undefined) throw isLoaded ? notFound('virtual machine', id) : stillLoading()
      return record
    },
  }
}

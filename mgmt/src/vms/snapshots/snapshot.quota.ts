import { openRecords } from '../../core/kinds/record-store.ts'
import { heldSizeRecord } from '../../core/quotas/quota.kind.ts'
import type { Amounts } from '../../core/quotas/quota.schema.ts'
import { largerOf } from '../../model/resource-pools/held-size.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import type { SnapshotContext } from './snapshot.context.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

/** What a revert adds to the project: the CPUs and the memory of the snapshot, and disks that were larger then. */
export async function addedByRevert(
  { vms, storage }: Pick<SnapshotContext, 'vms' | 'storage'>,
  vm: StoredVm,
  { config }: StoredSnapshot,
  withMemory: boolean,
): Promise<Amounts> {
  const before = largerOf(vm.config, (await openRecords(vms.core.store, heldSizeRecord).get(vm.id))?.value)
  const after = largerOf(config.vm, withMemory ? config.heldSize : undefined)
  let addedBytes = 0
  for (const { volumeId, file } of config.disks) {
    const current = storage.describeVolume(volumeId)?.sizeBytes ?? 0
    addedBytes += ((await storage.layers.sizeOf(volumeId, file)) ?? current) - current
  }
  return {
    cpus: after.cpus - before.cpus,
    memoryMiB: after.memoryMiB - before.memoryMiB,
    storageGiB: addedBytes / 2 ** 30,
  }
}

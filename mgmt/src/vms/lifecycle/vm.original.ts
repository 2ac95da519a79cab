import { ApiError } from '../../core/api/errors.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/** Only a missing volume means "no clones"; any other failure must propagate. */
export const emptyIfNotFound = (error: unknown): [] => {
  if (error instanceof ApiError && error.code === 'not_found') return []
  throw error
}

/** Refuses to delete disks of a VM that linked clones are based on, naming them. It waits for clones that are being deleted. */
export async function refuseOriginal(
  context: Pick<VmContext, 'core' | 'records' | 'tools'>,
  vm: StoredVm,
  disks: Pick<VmConfig['disks'][number], 'volumeId'>[] = vm.config.disks,
): Promise<void> {
  const { core, records, tools } = context
  const lists = disks.map(disk => tools.storage.layers.clonesOf(disk.volumeId).catch(emptyIfNotFound))
  const volumeIds = new Set((await Promise.all(lists)).flat())
  if (volumeIds.size === 0) return
  const clones = [...records.complete()].filter(each => each.config.disks.some(disk => volumeIds.has(disk.volumeId)))
  const deletions = clones.flatMap(({ id }) => core.tasks.holder(id) ?? []).filter(({ kind }) => kind === 'vm.delete')
  if (clones.length > 0 && deletions.length === clones.length) {
    for (const { id } of deletions) await core.tasks.wait(id)
    return await refuseOriginal(context, vm, disks)
  }
  const names = clones.map(clone => `"${clone.name}"`).join(', ') || 'volumes that are not attached'
  throw new ApiError('in_use', `Linked clones depend on the disks of ${vm.name}: ${names}. Delete them first.`, {
    details: { usedBy: clones.map(({ id, name }) => ({ kind: 'vms', id, name })) },
  })
}

import { checkpointStore } from '../backup/checkpoint.store.ts'
import { diskOf } from '../context/vm.disks.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/**
 * For operations on a running VM after which a backing file lacks bitmaps that its overlay has: what is left would look
 * complete. The operation must not begin if these reject.
 */

async function attached(context: Pick<VmContext, 'tools'>, { config }: StoredVm, volumeId: string) {
  const disk = config.disks.find(each => each.volumeId === volumeId)
  return disk && (await diskOf(context, disk))
}

/** Before a live migration layer by layer, which sends only the bitmaps of the top file. */
export async function beforeCopyingTop(
  context: Pick<VmContext, 'core' | 'driver' | 'tools'>,
  vm: StoredVm,
  volumeId: string,
): Promise<void> {
  const store = checkpointStore(context.core)
  const checkpoints = await store.of(vm.id)
  const disk = checkpoints.length > 0 && (await attached(context, vm, volumeId))
  if (!disk) return
  for (const checkpoint of checkpoints) {
    const isComplete = await context.driver.backups.gatherChanges(vm.id, disk, checkpoint).catch(() => false)
    if (!isComplete) await store.carry(vm.id, checkpoint.name, disk.name, null)
  }
}

/** Before an overlay is merged into a raw file, which cannot store its bitmaps. */
export async function beforeMergingIntoRaw(
  context: Pick<VmContext, 'core' | 'driver' | 'tools'>,
  vm: StoredVm,
  volumeId: string,
): Promise<void> {
  const disk = await attached(context, vm, volumeId)
  if (disk === undefined) return
  for (const name of await context.driver.backups.abandonAboveRaw(vm.id, disk))
    await checkpointStore(context.core).carry(vm.id, name, disk.name, null)
}

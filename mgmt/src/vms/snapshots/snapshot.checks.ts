import { ApiError } from '../../core/api/errors.ts'
import { formatSize } from '../../core/lib/size.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { whyNoMemory } from '../hardware/hardware.rules.ts'
import { emptyIfNotFound } from '../lifecycle/vm.original.ts'
import type { StoredVm, VmRecords } from '../vm.store.ts'
import { chainIn, isOn, type SnapshotContext, sameFile } from './snapshot.context.ts'
import type { SnapshotRecords, StoredSnapshot } from './snapshot.store.ts'

/**
 * Refuses a volume whose current file belongs to a snapshot. Such files are frozen, so the VM's later data is missing,
 * and writing to it would also destroy the snapshot.
 */
export function refuseFrozen(snapshots: Pick<SnapshotRecords, 'all'>, volumeId: string, path: string): void {
  const holder = [...snapshots.all()].find(
    ({ phase, config }) =>
      phase === 'ready' && config.disks.some(disk => disk.volumeId === volumeId && disk.file.path === path),
  )
  if (holder === undefined) return
  throw new ApiError(
    'illegal_state',
    `The data written to a disk of this VM since the snapshot "${holder.config.title}" is missing. Restore the newest file of the disk from a backup, or revert to the snapshot.`,
  )
}

/**
 * Refuses to delete a snapshot when the later data may not fit into its files: a merge that fills the pool pauses all
 * VMs that write there. An interrupted one may continue, because its remaining size is unknown.
 */
export async function requireSpaceForMerge({ storage }: SnapshotContext, snapshot: StoredSnapshot): Promise<void> {
  if (snapshot.phase === 'deleting') return
  let needed = 0
  for (const { volumeId, file } of snapshot.config.disks) {
    const layers = await storage.layers.list(volumeId).catch(emptyIfNotFound)
    const own = layers.find(layer => sameFile(layer, file))
    const above = layers.filter(layer => layer.base !== undefined && sameFile(layer.base, file))
    if (own === undefined || above.length === 0) continue
    const { availableBytes, sizeBytes, isThick } = await storage.layers.space(volumeId)
    const written = Math.max(...above.map(layer => layer.allocatedBytes))
    const unallocated = ({ allocatedBytes }: typeof own) => Math.max(0, sizeBytes - allocatedBytes)
    // Each file that is written to gets its full size first. With several branches, that includes those above.
    if (isThick) for (const layer of [own, ...(above.length > 1 ? above : [])]) needed += unallocated(layer)
    // Blocks in both files need no more space; a full disk does not grow.
    else needed += Math.min(written, unallocated(own))
    if (needed <= availableBytes) continue
    throw new ApiError(
      'no_space',
      `Merging the snapshot may temporarily need ${formatSize(needed)}, but the pool has only ${formatSize(availableBytes)} free. First add capacity, or delete or move other volumes.`,
    )
  }
}

/** The other volumes that are based on the files of a snapshot. */
export async function volumesBasedOn({ storage }: SnapshotContext, { config }: StoredSnapshot): Promise<string[]> {
  const lists = config.disks.map(({ volumeId }) => storage.layers.list(volumeId).catch(emptyIfNotFound))
  const layers = (await Promise.all(lists)).flat()
  const clones = config.disks.flatMap(({ volumeId, file }) =>
    layers.filter(layer => layer.volumeId !== volumeId && chainIn(layers, layer.path).includes(file.path)),
  )
  return [...new Set(clones.map(({ volumeId }) => volumeId))]
}

/** Refuses to change files that disks of other VMs are based on, unless those are in the recycle bin. */
export async function refuseBase(context: SnapshotContext, snapshot: StoredSnapshot): Promise<void> {
  const ids = (await volumesBasedOn(context, snapshot)).filter(id => !context.storage.bin.holds(id))
  if (ids.length === 0) return
  const clones = [...context.vms.records.all()].filter(vm => vm.config.disks.some(disk => ids.includes(disk.volumeId)))
  const names = clones.map(({ name }) => `"${name}"`).join(', ')
  throw new ApiError('in_use', `Linked clones depend on this snapshot: ${names}. Delete them first.`, {
    details: { usedBy: clones.map(({ id, name }) => ({ kind: 'vms', id, name })) },
  })
}

/** Throws `in_use` when a snapshot contains the volume, unless that is in the recycle bin. */
export function refuseInSnapshot(
  snapshots: Pick<SnapshotRecords, 'all'>,
  vms: Pick<VmRecords, 'find'>,
  volumeId: string,
): void {
  const names = [...snapshots.all()].flatMap(({ config }) =>
    config.disks.some(disk => disk.volumeId === volumeId) && vms.find(config.vmId) ? [`"${config.title}"`] : [],
  )
  if (names.length === 0) return
  const message = `The volume is part of the snapshots ${names.join(', ')}. Delete them first, or keep the volume.`
  throw new ApiError('in_use', message)
}

export const whyNoMemoryOf = ({ vms }: SnapshotContext, vm: StoredVm): string | undefined =>
  whyNoMemory(vms.observer.get(vm.id)?.live ?? { options: {}, disks: [] })

/** Throws when no snapshot of this VM can be taken now. */
export function checkTake(context: SnapshotContext, vm: StoredVm, { memory = false, undoesRevert = false } = {}): void {
  context.vms.assertCan('snapshot', vm)
  if (vm.config.disks.length === 0)
    throw new ApiError('illegal_state', 'This VM has no disks to snapshot. Add a disk first.')
  if (vm.config.disks.some(disk => disk.removal !== undefined))
    throw new ApiError('illegal_state', 'A disk is being removed. Wait until the guest has released it.')
  const reason = memory ? whyNoMemoryOf(context, vm) : undefined
  if (reason !== undefined)
    throw new ApiError(
      'illegal_state',
      `The memory of ${vm.name} cannot be saved, because ${reason}. Take the snapshot without memory.`,
    )
  if (!undoesRevert) refuseOneMore(context, vm.id)
}

export function refuseOneMore({ snapshots }: SnapshotContext, vmId: string): void {
  if (snapshots.ofVm(vmId).filter(({ config }) => !config.undoesRevert).length >= LIMITS.snapshots.max)
    throw new ApiError('illegal_state', `A VM can have at most ${LIMITS.snapshots.max} snapshots. Delete some first.`)
}

/** Throws when the backing chains of the VM, or the quota of its project, allow no further snapshot. */
export async function checkSpaceForOneMore(
  { storage, vms }: SnapshotContext,
  vm: StoredVm,
  { undoesRevert = false } = {},
): Promise<void> {
  for (const { volumeId } of vm.config.disks) await storage.layers.checkDepth(volumeId)
  if (!undoesRevert) await checkQuota(vms.core.store, vm, { snapshots: 1 })
}

/** libvirt writes the memory of a guest, with its keys and its cached files, to the local storage of the host. */
export async function checkMemoryLoss({ storage, vms }: SnapshotContext, vm: StoredVm): Promise<void> {
  if (!isOn(vms.observer.get(vm.id)) || !(await storage.isAnyEncrypted(vm.config.disks))) return
  const message = `The memory of "${vm.name}" would be stored on its host, outside its encrypted pool. A snapshot without memory stays in the pool.`
  checkLoss({ losses: [{ kind: 'encryption', resource: { kind: 'vms', id: vm.id, name: vm.name }, message }] })
}

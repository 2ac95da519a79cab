import type { DiskFile } from '../../storage/storage.port.ts'
import { checkpointStore } from '../backup/checkpoint.store.ts'
import { switchFiles } from '../context/vm.locks.ts'
import { emptyIfNotFound } from '../lifecycle/vm.original.ts'
import { beforeMergingIntoRaw } from './layer-changes.ts'
import { refuseBase, volumesBasedOn } from './snapshot.checks.ts'
import { chainIn, isOn, redefineVm, type SnapshotContext, sameFile, type Work } from './snapshot.context.ts'
import type { Move } from './snapshot.kind.ts'
import { shrinkSnapshots } from './snapshot.shrink.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

/** The merge would change the disks of linked clones in the recycle bin. One may be restored at the same moment. */
async function purgeClones(context: SnapshotContext, snapshot: StoredSnapshot): Promise<void> {
  const { bin } = context.storage
  const ids = bin.all().length === 0 ? [] : (await volumesBasedOn(context, snapshot)).filter(bin.holds)
  if (ids.length === 0) return
  await bin.purgeVolumes(ids, 'It is a linked clone, whose snapshot is being deleted')
  await refuseBase(context, snapshot)
}

/**
 * Deletes a snapshot. Backing files are merged with their overlays. They are marked first, so a cancelled or
 * interrupted merge is completed by deleting the snapshot again.
 */
export async function deleteSnapshot(context: SnapshotContext, id: string, task: Work): Promise<void> {
  const { snapshots, vms } = context
  const snapshot = snapshots.find(id)
  if (snapshot !== undefined) await purgeClones(context, snapshot)
  const marked = await snapshots.update(id, { phase: 'deleting' })
  const { vmId, disks, merge } = marked.config
  try {
    using _hold = switchFiles(vms.core, vmId)
    if (merge !== undefined) await mergeInto(context, marked, merge, task)
    for (const { volumeId, file } of disks) await release(context, marked, volumeId, file, task)
    await context.storage.layers.removeState(id)
    for (const child of snapshots.ofVm(vmId)) {
      if (child.config.parentId === id) await context.note(child.id, { parentId: marked.config.parentId })
    }
    await snapshots.delete(id)
    await context.firmware.replicate(vmId)
    await shrinkSnapshots(context, vmId, task)
  } finally {
    await vms.observer
      .refresh(vmId)
      .then(() => vms.learn(vmId))
      .catch(() => {})
  }
}

/** Removes a file of a snapshot, or hands it over to the file above it. */
async function release(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  volumeId: string,
  file: DiskFile,
  task: Work,
): Promise<void> {
  const { storage, vms, snapshots } = context
  // An earlier version may have deleted volumes that are part of one.
  const layers = await storage.layers.list(volumeId).catch(emptyIfNotFound)
  if (layers.length === 0) return
  const own = layers.find(layer => sameFile(layer, file))
  const current = await storage.volumeForVm(volumeId)
  // Includes the snapshots of other VMs, to which the volume may have been attached.
  const isTaken = [...snapshots.all()].some(
    other => other.id !== snapshot.id && other.config.disks.some(disk => sameFile(disk.file, file)),
  )
  if (own === undefined || isTaken || sameFile(current, file)) return
  const open = chainIn(layers, current.path)
  const above = layers.filter(layer => layer.base !== undefined && sameFile(layer.base, file))
  const successor = above.find(layer => open.includes(layer.path)) ?? above[0]
  if (successor === undefined) return await storage.layers.remove(volumeId, file)
  // Other branches get a copy of the data that they would lack. No VM has them open.
  for (const other of above.filter(layer => layer !== successor)) {
    task.log('Copying to another branch')
    await storage.layers.rebase(volumeId, other, own.base, task)
  }
  const wasRunning = (await vms.observer.refresh(snapshot.config.vmId))?.power === 'running'
  const next: DiskFile = { path: successor.path, format: successor.format }
  const noted = await context.note(snapshot.id, { merge: { volumeId, file, next, wasRunning } })
  await mergeInto(context, noted, { volumeId, file, next, wasRunning }, task)
}

/** Writes `next` into its backing file `file`, and replaces both by `file`. Continues an interrupted merge. */
async function mergeInto(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  merge: Move & { wasRunning: boolean },
  task: Work,
): Promise<void> {
  const { vms, storage, snapshots } = context
  const { volumeId, file, next, wasRunning } = merge
  const { vmId } = snapshot.config
  const observed = await vms.driver.get(vmId)
  const defined = observed?.hardware.disks.map(disk => disk.path) ?? []
  const current = await storage.volumeForVm(volumeId)
  // Once the VM writes to `file`, the content of `next` is outdated.
  const isOver = sameFile(current, file) || defined.includes(file.path)
  const isCurrent = isOver || sameFile(current, next)
  const move = async () => {
    if (isCurrent) await storage.layers.use(volumeId, file)
  }
  const open = observed?.live?.disks.map(disk => disk.path) ?? []
  const layers = await storage.layers.list(volumeId, { paths: [...open, next.path] })
  const isOpen = open.some(path => chainIn(layers, path).includes(file.path))
  task.log('Merging')
  if (isOpen) {
    await storage.layers.fit(volumeId, next, file)
    if (file.format === 'raw') await beforeMergingIntoRaw(vms, vms.require(vmId), volumeId)
    await vms.driver.mergeDisk(vmId, { upper: next.path, lower: file.path, onMoved: move }, task)
  } else if (!isOver && layers.some(layer => sameFile(layer, next))) {
    // Unlike libvirt, qemu-img does not carry bitmaps over.
    await checkpointStore(vms.core).forget(vmId)
    await storage.layers.merge(volumeId, next, file, task)
  }
  await move()
  // The service may have ended while the guest was paused for the last part.
  if (wasRunning && (await vms.driver.get(vmId))?.power === 'paused') await vms.driver.act(vmId, 'resume')

  for (const layer of await storage.layers.list(volumeId)) {
    if (layer.base !== undefined && sameFile(layer.base, next)) await storage.layers.renameBase(volumeId, layer, file)
  }
  for (const other of [...snapshots.all()]) {
    const disks = other.config.disks.map(disk => (sameFile(disk.file, next) ? { ...disk, file } : disk))
    if (other.config.disks.some(disk => sameFile(disk.file, next))) await context.note(other.id, { disks })
  }
  if (isCurrent && !isOn(observed)) await redefineVm(context, vms.require(vmId))
  await storage.layers.remove(volumeId, next)
  await context.note(snapshot.id, { merge: undefined })
}

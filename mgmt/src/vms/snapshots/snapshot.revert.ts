import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { ChangeOptions } from '../../core/kinds/kind-store.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import { imageKind } from '../../storage/storage.kind.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import { switchFiles } from '../context/vm.locks.ts'
import { newGeneration } from '../devices/identity.ts'
import { replacing } from '../hardware/hardware.rules.ts'
import { adjust } from '../lifecycle/vm.edit.ts'
import { startVm } from '../power/start.ts'
import { rebootNote } from '../power/vm.reboot.ts'
import { claimSize } from '../resource-pools/held-sizes.ts'
import { type Caller, keepsRestrictions, settingsToReturn } from '../restrictions/restrictions.ts'
import { refuseWithdrawnHardware } from '../restrictions/saved-memory.ts'
import type { VmConfig } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { chainIn, isOn, redefineVm, type SnapshotContext, sameFile, type Work } from './snapshot.context.ts'
import type { Move } from './snapshot.kind.ts'
import { addedByRevert } from './snapshot.quota.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

/** Settings of a VM after a revert: the hardware of the snapshot, the current notes. */
function configAfter(now: VmConfig, then: VmConfig): VmConfig {
  const {
    template: _,
    protected: _protected,
    startOrder: _order,
    folderId: _folder,
    resourcePoolId: _pool,
    ...hardware
  } = then
  const { description, tags, autostart, template, protected: isProtected, startOrder, folderId } = now
  return {
    ...hardware,
    description,
    tags,
    autostart,
    ...(template !== undefined && { template }),
    ...(isProtected !== undefined && { protected: isProtected }),
    ...(startOrder !== undefined && { startOrder }),
    ...(folderId !== undefined && { folderId }),
    ...(now.resourcePoolId && { resourcePoolId: now.resourcePoolId }),
  }
}

/** Settings of the snapshot, without CDs that only another host has: the VM has since been migrated here. */
async function settingsOf(
  { vms, storage }: SnapshotContext,
  { config }: StoredSnapshot,
  by: Caller,
): Promise<VmConfig> {
  const vm = await settingsToReturn(vms.core.store, config.vm, vms.require(config.vmId), by)
  const isElsewhere = async (id: string | null | undefined) => {
    if (!id) return false
    const error = await storage.imageForVm(id).then(
      () => undefined,
      reason => reason,
    )
    const isMissing = error instanceof ApiError && error.code === 'not_found'
    return isMissing && (await readKind(vms.core.store, imageKind).has(id))
  }
  const { driversImageId, ...others } = vm
  return {
    ...others,
    ...(driversImageId && !(await isElsewhere(driversImageId)) && { driversImageId }),
    ...((await isElsewhere(vm.cdromImageId)) && { cdromImageId: null }),
  }
}

/** Refuses a snapshot that refers to something that is missing or used by another VM, before anything is changed. */
export async function checkRevert(
  context: SnapshotContext,
  vm: StoredVm,
  snapshot: StoredSnapshot,
  by: Caller,
): Promise<void> {
  const { vms, storage } = context
  if (snapshot.phase !== 'ready') throw new ApiError('illegal_state', 'This snapshot is incomplete. Choose another.')
  const { memory, vmName = vm.name } = snapshot.config
  // libvirt would only refuse when loading the memory, which is too late.
  const duplicate = [...vms.observer.all()].find(({ id, name }) => id !== vm.id && name === vmName)
  if (memory && duplicate !== undefined)
    throw new ApiError(
      'illegal_state',
      `The memory in this snapshot can only be loaded under the name "${vmName}", which another VM on this host now has. Rename that VM, and restart it if it is running.`,
    )
  for (const { volumeId } of snapshot.config.disks) {
    const { name } = await storage.volumeForVm(volumeId)
    const other = [...vms.records.complete()].find(
      each => each.id !== vm.id && each.config.disks.some(disk => disk.volumeId === volumeId),
    )
    if (other !== undefined)
      throw new ApiError(
        'in_use',
        `"${name}" is now attached to "${other.name}". Detach it from that VM before you revert.`,
      )
  }
  await checkQuota(vms.core.store, vm, await addedByRevert(context, vm, snapshot))
  if (memory && keepsRestrictions(vm, by)) refuseWithdrawnHardware(snapshot.config.vm, vm.config)
  const config = configAfter(vm.config, await settingsOf(context, snapshot, by))
  if (config.pinnedCpus !== snapshot.config.vm.pinnedCpus) vms.checks.cpuLayout(config, vm.hostId)
  // Throws when an image or a network is missing.
  await vms.tools.specOf({ ...vm, config })
}

/** Reverts to a snapshot. The current state of the disks is lost; disks that were added since are kept as volumes. */
export async function revertTo(
  context: SnapshotContext,
  vm: StoredVm,
  snapshot: StoredSnapshot,
  by: Caller,
  task: Work,
): Promise<void> {
  const { vms, storage, snapshots } = context
  const moves: Move[] = []
  const before: Omit<Move, 'next'>[] = []
  for (const { volumeId, file } of snapshot.config.disks) {
    const { path, format } = await storage.volumeForVm(volumeId)
    before.push({ volumeId, file: { path, format } })
    moves.push({ volumeId, file, next: await storage.layers.nextFile(volumeId) })
  }
  const wasOn = isOn(await vms.observer.refresh(vm.id))
  const start = wasOn || snapshot.config.memory
  await claimSize(vms.core, vm, snapshot.config.heldSize)
  const noted = await context.note(snapshot.id, { revert: { moves, start } })
  try {
    await finishRevert(context, noted, by, task)
  } catch (error) {
    if (snapshots.find(snapshot.id)?.config.revert !== undefined) {
      task.log('Failed; restoring the current state')
      await takeBack(context, vm, noted, before)
      if (wasOn && !isOn(await vms.observer.refresh(vm.id)))
        await startVm(vms, vm.id, { reason: 'revert' }).catch(cause => task.log(`The VM stays off: ${cause}`))
    }
    throw error
  } finally {
    await rebootNote(vms, vm.id).remove()
  }
}

/** The guest may write to its disks after this: the next start of the service must not repeat the revert. */
async function takeBack(
  context: SnapshotContext,
  vm: StoredVm,
  snapshot: StoredSnapshot,
  before: readonly Omit<Move, 'next'>[],
): Promise<void> {
  const { vms, storage } = context
  using _hold = switchFiles(vms.core, vm.id)
  for (const { volumeId, file } of before) await storage.layers.use(volumeId, file)
  await vms.records.update(vm.id, current => ({ config: replacing(current.config, vm.config) }), undefined, {
    ignoresLimits: true,
  })
  await dropRevert(context, snapshot)
  if (!isOn(await vms.driver.get(vm.id))) await redefineVm(context, vms.require(vm.id))
}

async function dropRevert(context: SnapshotContext, { id, config }: StoredSnapshot): Promise<void> {
  await context.note(id, { revert: undefined })
  for (const { volumeId, next } of config.revert?.moves ?? []) await removeUnused(context, volumeId, [next])
}

/**
 * Completes a revert that was interrupted by a service stop. A mix of old and current disks is not a valid state, so a
 * revert that has switched any disk is rolled forward. Before that point the VM has its current state, and may have
 * been used since.
 */
export async function recoverRevert(context: SnapshotContext, snapshot: StoredSnapshot, task: Work): Promise<void> {
  for (const { volumeId, next } of snapshot.config.revert?.moves ?? []) {
    // Who asked for the revert is not recorded, so it gets no more than a member would.
    if (sameFile(await context.storage.volumeForVm(volumeId), next))
      return await finishRevert(context, snapshot, { isMember: true }, task, { ignoresLimits: true })
  }
  await dropRevert(context, snapshot)
}

/** All steps are idempotent. */
async function finishRevert(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  by: Caller,
  task: Work,
  options?: ChangeOptions,
): Promise<void> {
  const { vms, storage } = context
  const { vmId, revert, memory } = snapshot.config
  if (revert === undefined) return
  const startNote = rebootNote(vms, vmId)
  {
    using _hold = switchFiles(vms.core, vmId)
    // A full pool fails here, before anything is lost.
    for (const { volumeId, file, next } of revert.moves) await storage.layers.add(volumeId, file, next)
    if (isOn(await vms.driver.get(vmId))) {
      task.log('Powering off the VM')
      // If the service stops at any point from here on, its next start restarts the VM.
      await startNote.write()
      await vms.driver.act(vmId, 'stop')
    }
    task.log('Restoring the disks of the snapshot')
    for (const { volumeId, next } of revert.moves) await storage.layers.use(volumeId, next)
    const then = await settingsOf(context, snapshot, by)
    const added = vms.require(vmId).config.disks.filter(now => then.disks.every(disk => disk.volumeId !== now.volumeId))
    for (const { volumeId, limits } of added) await storage.keepLimits(volumeId, limits)
    const vm = await vms.records.update(
      vmId,
      now => ({
        config: { ...replacing(now.config, configAfter(now.config, then)), ...newGeneration() },
      }),
      undefined,
      options,
    )
    await redefineVm(context, vm)
    if (!memory) await vms.driver.restoreFirmware(vmId, context.firmwareFiles(snapshot))
    for (const { volumeId } of revert.moves) {
      await removeUnused(context, volumeId).catch(error =>
        vms.core.log.warn({ err: error, volume: volumeId }, 'files from before a revert could not be deleted'),
      )
    }
    if (revert.start && !memory) await startNote.write()
    // Before the guest writes: after that, the disks no longer match the memory, and none of this may be repeated.
    await context.note(snapshot.id, { revert: undefined })
  }
  if (!revert.start) return
  task.log(memory ? 'Restoring the memory' : 'Starting the VM')
  const saved = memory && { from: { memoryPath: context.memoryPath(snapshot) }, isDefined: true }
  await startVm(vms, vmId, { reason: 'revert', ...saved }).finally(startNote.remove)
  // The saved memory comes with the limits and the CPU priority of its time.
  if (memory && keepsRestrictions(vms.require(vmId), by)) await adjust(vms, vms.require(vmId))
  if (memory) await vms.observer.refresh(vmId)
}

/** Files that the service creates; files of other tools beside them are left alone. */
const OWN = /\.\d+\.(?:qcow2|raw)$/

/**
 * Removes the files of a volume that neither it, nor a snapshot, nor another volume is based on: all of them after a
 * revert, which discards later writes, otherwise those of `files`.
 */
export async function removeUnused(
  { storage, snapshots }: SnapshotContext,
  volumeId: string,
  files?: readonly DiskFile[],
): Promise<void> {
  const layers = await storage.layers.list(volumeId)
  const frozen = [...snapshots.all()].flatMap(({ config }) => [...config.disks, ...(config.take ?? [])])
  const roots = [
    (await storage.volumeForVm(volumeId)).path,
    ...frozen.filter(disk => disk.volumeId === volumeId).map(disk => disk.file.path),
    ...layers.filter(layer => layer.volumeId !== volumeId).map(layer => layer.path),
  ]
  const used = new Set(roots.flatMap(path => chainIn(layers, path)))
  // A file named by another tool, such as a snapshot by virsh, is not listed: its backing file may be ours.
  const listed = new Set(layers.map(layer => layer.path))
  if ([...used].some(path => !listed.has(path))) return
  for (const file of files ?? layers.filter(layer => layer.volumeId === volumeId)) {
    if (OWN.test(file.path) && !used.has(file.path)) await storage.layers.remove(volumeId, file)
  }
}

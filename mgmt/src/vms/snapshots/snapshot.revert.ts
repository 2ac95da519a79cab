import { ApiError } from '../../core/api/errors.ts'
import type { ChangeOptions } from '../../core/kinds/kind-store.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import { switchFiles } from '../context/vm.locks.ts'
import { newGeneration } from '../devices/identity.ts'
import { settingsToKeep } from '../devices/serial.rules.ts'
import { replacing } from '../hardware/hardware.rules.ts'
import { withConfig } from '../intent.rules.ts'
import { withCurrentSettings } from '../lifecycle/current-settings.rules.ts'
import { adjust } from '../lifecycle/vm.edit.ts'
import { startVm } from '../power/start.ts'
import { checkStart } from '../power/start-check.ts'
import { rebootNote } from '../power/vm.reboot.ts'
import { claimSize } from '../resource-pools/held-sizes.ts'
import { type Caller, keepsRestrictions, settingsToReturn } from '../restrictions/restrictions.ts'
import { refuseWithdrawnHardware } from '../restrictions/saved-memory.ts'
import type { StoredVm } from '../vm.store.ts'
import { hasFirmwareState } from './saved-firmware.ts'
import { savedSettings, whyNoResume } from './saved-settings.ts'
import { isOn, redefineVm, type SnapshotContext, type Work } from './snapshot.context.ts'
import { removeUnused, switchedOf, toNext } from './snapshot.files.ts'
import type { Move, SnapshotConfig } from './snapshot.kind.ts'
import { addedByRevert } from './snapshot.quota.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

export interface Revert {
  snapshot: StoredSnapshot
  /** Whether the guest resumes from the memory of the snapshot. */
  memory: boolean
  by: Caller
}

async function settingsOf(context: SnapshotContext, snapshot: StoredSnapshot, by: Caller) {
  const { core, require } = context.vms
  const { config, changes } = await savedSettings(context, snapshot)
  return { config: await settingsToReturn(core.store, config, require(snapshot.config.vmId), by), changes }
}

/** Refuses a revert that needs something that is missing or used by another VM, before anything is changed. */
export async function checkRevert(
  context: SnapshotContext,
  vm: StoredVm,
  { snapshot, memory, by }: Revert,
): Promise<void> {
  const { vms, storage } = context
  const problem = memory ? await whyNoResume(context, snapshot) : undefined
  if (problem !== undefined)
    throw new ApiError('illegal_state', `${problem} You can revert without memory instead.`, {
      details: { field: 'withoutMemory' },
    })
  for (const { volumeId, file } of snapshot.config.disks) {
    const { name } = await storage.volumeForVm(volumeId)
    if ((await storage.layers.sizeOf(volumeId, file)) === undefined)
      throw new ApiError('illegal_state', `The file of "${name}" in this snapshot is missing. Choose another snapshot.`)
    const other = [...vms.records.complete()].find(
      each => each.id !== vm.id && each.config.disks.some(disk => disk.volumeId === volumeId),
    )
    if (other !== undefined)
      throw new ApiError(
        'in_use',
        `"${name}" is now attached to "${other.name}". Detach it from that VM before you revert.`,
      )
  }
  await checkQuota(vms.core.store, vm, await addedByRevert(context, vm, snapshot, memory))
  if (memory && keepsRestrictions(vm, by)) refuseWithdrawnHardware(snapshot.config.vm, vm.config)
  const config = withCurrentSettings(vm.config, (await settingsOf(context, snapshot, by)).config)
  if (config.pinnedCpus !== snapshot.config.vm.pinnedCpus) vms.checks.cpuLayout(config, vm.hostId)
  await vms.tools.checkReferences({ ...vm, config })
  // The current files are about to be replaced, and may be the reason for the revert.
  if (memory || isOn(vms.observer.get(vm.id)))
    await checkStart(vms, { ...vm, config }, { reason: 'revert' }, { files: true })
  checkLoss({ changes: [withConfig(vm.id, config)] })
}

/** Reverts to a snapshot. The current state of the disks is lost; disks that were added since are kept as volumes. */
export async function revertTo(context: SnapshotContext, vm: StoredVm, revert: Revert, task: Work): Promise<void> {
  const { vms, storage } = context
  const { snapshot, memory, by } = revert
  const moves: Move[] = []
  const before: Omit<Move, 'next'>[] = []
  for (const { volumeId, file } of snapshot.config.disks) {
    const { path, format } = await storage.volumeForVm(volumeId)
    before.push({ volumeId, file: { path, format } })
    moves.push({ volumeId, file, next: await storage.layers.nextFile(volumeId) })
  }
  const wasOn = isOn(await vms.observer.refresh(vm.id))
  const start = wasOn || memory
  // While this note exists, the next service starts the VM, and it stays protected although it is off.
  const startNote = rebootNote(vms, vm.id)
  if (memory) await claimSize(vms.core, vm, snapshot.config.heldSize)
  try {
    const noted = await context.note(snapshot.id, { revert: { moves, start } })
    try {
      using _hold = switchFiles(vms.core, vm.id)
      // A full pool fails here, before the guest is stopped.
      for (const { volumeId, file, next } of moves) await storage.layers.add(volumeId, file, next)
      if (wasOn) {
        task.log('Stopping the VM')
        await startNote.write()
        await vms.driver.act(vm.id, 'stop')
      }
      await switchToSnapshot(context, noted, by, task)
    } catch (error) {
      task.log('Failed; restoring the current state')
      await takeBack(context, vm, noted, before)
      if (wasOn && !isOn(await vms.observer.refresh(vm.id)))
        await startVm(vms, vm.id, { reason: 'revert' }).catch(cause => task.log(`The VM stays off: ${cause}`))
      throw error
    }
    if (start && !wasOn) await startNote.write()
    await completeRevert(context, noted)
    if (start) await startReverted(context, revert, task)
  } catch (error) {
    await context.requestRepair(vm.id)
    throw error
  } finally {
    await startNote.remove()
  }
}

/** Gives a VM that is off the disks, the settings and the firmware state of the snapshot. It is idempotent. */
async function switchToSnapshot(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  by: Caller,
  task: Work,
  options?: ChangeOptions,
): Promise<void> {
  const { vms, storage } = context
  const { vmId, revert } = snapshot.config
  task.log('Restoring the disks of the snapshot')
  await storage.layers.useAll(toNext(revert?.moves ?? []))
  const { config: then, changes } = await settingsOf(context, snapshot, by)
  for (const change of changes) task.log(change)
  const added = vms.require(vmId).config.disks.filter(now => then.disks.every(disk => disk.volumeId !== now.volumeId))
  for (const disk of added) await storage.keepSettings(disk.volumeId, settingsToKeep(disk))
  const reverted = ({ config }: StoredVm) => ({
    config: { ...replacing(config, withCurrentSettings(config, then)), ...newGeneration() },
  })
  await redefineVm(context, await vms.records.update(vmId, reverted, undefined, options))
  await restoreFirmware(context, snapshot, task)
}

async function restoreFirmware({ vms, firmware }: SnapshotContext, snapshot: StoredSnapshot, task: Work) {
  if (await firmware.fetch(snapshot))
    await vms.driver.restoreFirmware(snapshot.config.vmId, firmware.filesOf(snapshot.id))
  else if (hasFirmwareState(snapshot))
    task.log('The snapshot has no UEFI variables or TPM state on this host, so the VM keeps its current ones')
}

/** Discards the former state. It must come before the guest writes, because a repair may repeat all steps until here. */
async function completeRevert(context: SnapshotContext, { id, config }: StoredSnapshot): Promise<void> {
  const { core, tools } = context.vms
  await tools.replicateFirmware(config.vmId)
  for (const { volumeId } of config.revert?.moves ?? []) {
    await removeUnused(context, volumeId).catch(error =>
      core.log.warn({ err: error, volume: volumeId }, 'files from before a revert could not be deleted'),
    )
  }
  await context.note(id, { revert: undefined })
}

async function startReverted(context: SnapshotContext, { snapshot, memory, by }: Revert, task: Work): Promise<void> {
  const { vms } = context
  const { vmId } = snapshot.config
  task.log(memory ? 'Restoring the memory' : 'Starting the VM')
  const saved = memory && { from: { memoryPath: context.memoryPath(snapshot) }, isDefined: true }
  await startVm(vms, vmId, { reason: 'revert', ...saved })
  // The saved memory comes with the limits and the CPU priority of its time.
  if (memory && keepsRestrictions(vms.require(vmId), by)) await adjust(vms, vms.require(vmId))
  await vms.observer.refresh(vmId)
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
  await storage.layers.useAll(before)
  await vms.records.update(vm.id, current => ({ config: replacing(current.config, vm.config) }), undefined, {
    ignoresLimits: true,
  })
  await dropRevert(context, snapshot)
  if (!isOn(await vms.driver.get(vm.id))) await redefineVm(context, vms.require(vm.id))
}

async function dropRevert(context: SnapshotContext, { id, config }: StoredSnapshot): Promise<void> {
  for (const { volumeId, next } of config.revert?.moves ?? []) await removeUnused(context, volumeId, [next])
  await context.note(id, { revert: undefined })
}

/** Only earlier versions leave some disks unswitched, and their guest may have written to them on a host that has failed. */
async function saveUnswitched(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  switched: readonly Move[],
  task: Work,
) {
  const { vmId, vm } = snapshot.config
  const disks: SnapshotConfig['disks'] = []
  for (const { volumeId, file } of snapshot.config.disks) {
    const { path, format } = switched.some(move => move.volumeId === volumeId)
      ? file
      : await context.storage.volumeForVm(volumeId)
    disks.push({ volumeId, file: { path, format } })
  }
  const title = 'Before the repair of a revert'
  const description = 'Has the last state of the disks that an interrupted revert had not reached.'
  const config = { vmId, vm, disks, title, description, parentId: snapshot.id, memory: false, scheduled: false }
  task.log(`Saving the disks that were not reverted yet as the snapshot "${title}"`)
  await context.snapshots.create({ name: 'snapshot', phase: 'ready', hostId: snapshot.hostId, config })
}

/**
 * Completes an interrupted revert that has switched the disks, and undoes any other. It never stops or starts the guest:
 * the reboot note or the failover starts it afterwards. `isArriving`: the VM has not run since its last host failed.
 */
export async function recoverRevert(
  context: SnapshotContext,
  snapshot: StoredSnapshot,
  isArriving: boolean,
  task: Work,
): Promise<void> {
  const { vms, storage } = context
  const { vmId, title, memory, revert: { moves = [] } = {} } = snapshot.config
  const switched = await switchedOf(context, moves)
  if (switched.length === 0) {
    task.log('The revert had not begun. The VM keeps its current state')
    return await dropRevert(context, snapshot)
  }
  const observed = await vms.observer.refresh(vmId)
  // Earlier versions started a VM after a failover without repairing it. A guest only runs on files in its definition.
  const isDefined = (await switchedOf(context, moves, observed?.hardware.disks ?? [])).length > 0
  const mayHaveRun = isOn(observed) || (isDefined && !isArriving)
  if (mayHaveRun && switched.length < moves.length) {
    const names = await Promise.all(switched.map(async move => `"${(await storage.volumeForVm(move.volumeId)).name}"`))
    await dropRevert(context, snapshot)
    throw new ApiError(
      'illegal_state',
      `A failover interrupted the revert to "${title}": ${names.join(', ')} went back to the snapshot, and the other disks did not. The VM has run since, so all disks are kept as they are. Check its data, or revert again.`,
    )
  }
  if (switched.length < moves.length) await saveUnswitched(context, snapshot, switched, task)
  // Who asked for the revert is not recorded, so it gets no more than a member would.
  if (!mayHaveRun) await switchToSnapshot(context, snapshot, { isMember: true }, task, { ignoresLimits: true })
  else if (!isOn(observed)) await restoreFirmware(context, snapshot, task)
  await completeRevert(context, snapshot)
  if (memory) task.log('The memory of the snapshot was not loaded. To resume from it, revert again')
}

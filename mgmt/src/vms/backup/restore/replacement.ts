import { z } from 'zod'
import { firmwareRecord } from '../../../cluster/failover/vm-failover.kind.ts'
import { Id, Name } from '../../../core/api/common.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { allOf, type Step, transact } from '../../../core/kinds/transaction.ts'
import { newId } from '../../../core/lib/id.ts'
import { withFreeName } from '../../../core/store/own.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import { binKind } from '../../../storage/bin/bin.kind.ts'
import { volumeKind } from '../../../storage/storage.kind.ts'
import { SavedVm, savedVmRecord } from '../../bin/bin.kind.ts'
import { packFirmware, unpackFirmware } from '../../context/firmware.ts'
import { switchFiles } from '../../context/vm.locks.ts'
import { refuseOriginal } from '../../lifecycle/vm.original.ts'
import { isOff } from '../../power/vm.power.ts'
import type { StoredVm } from '../../vm.store.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import { type Contents, PackedFirmware } from '../contents.rules.ts'
import { manifestWithVolumesOf } from '../contents.ts'

/** A restore in place fills new volumes, and one commit switches the VM to them. Until then it is untouched. */
const Replacement = z.strictObject({
  /** The VM has it from that commit on. */
  generationId: z.string().optional(),
  newVolumeIds: z.array(Id),
  oldVolumeIds: z.array(Id),
  /** Each new volume takes the name of the one that it replaces, when that is free. */
  names: z.array(z.strictObject({ id: Id, oldId: Id, name: Name })).optional(),
  firmware: PackedFirmware.optional(),
  /** For the entry in the recycle bin that gets the old volumes. Requires level 5. */
  undo: z.strictObject({ entryId: Id, by: z.string(), saved: SavedVm }).optional(),
})
type Replacement = z.infer<typeof Replacement>

const replacementRecord = defineRecord({ key: 'settings/restoring-vm-', schema: Replacement, scope: 'host' })
export const replacementJournal = ({ core }: BackupContext) => openRecords(core.hostStore, replacementRecord)

/** The old volume is still there if a snapshot or a linked clone needs it. */
async function passName({ core }: BackupContext, { id, oldId, name }: { id: string; oldId: string; name: string }) {
  const volumes = openKind(core, volumeKind)
  const rename = async (volumeId: string, next: string) => {
    await volumes.update(volumeId, { name: next })
    core.events.resource('volumes', volumeId, 'updated')
  }
  if ((await volumes.header(oldId))?.name === name)
    await withFreeName(`${name.slice(0, 54)}-replaced`, oldId, free => rename(oldId, free))
  await rename(id, name)
}

async function keepInBin(
  { core, tools }: BackupContext,
  { entryId: id, by: deletedBy, saved }: NonNullable<Replacement['undo']>,
  volumeIds: readonly string[],
  log: TaskContext['log'],
) {
  if (await readKind(core.store, binKind).has(id)) return
  const { id: resourceId, name, projectId } = saved.manifest
  const vm = { kind: 'vms', id: resourceId, name }
  const kept = await tools.storage.bin.keeping({
    id,
    type: 'restore',
    name,
    projectId,
    resourceId,
    vm,
    deletedBy,
    volumeIds,
  })
  if (kept === undefined) return
  await transact(core.store, [kept.step, openRecords(core.store, savedVmRecord).putting(id, saved)])
  await kept.committed(line => log(line.replace('It stays', 'What it has replaced stays')))
}

/** Completes a restore that was committed, and removes the remains of any other. Idempotent. */
export async function finishReplacement(context: BackupContext, vmId: string, log: TaskContext['log']): Promise<void> {
  const { core, records, driver, observer, tools } = context
  const journal = replacementJournal(context)
  const entry = (await journal.get(vmId))?.value
  if (entry === undefined) return
  // Written again, so that a commit with an unknown outcome cannot take effect later.
  const vm = context.own(vmId) && (await records.update(vmId, {}))
  // Another host may have taken the VM over, but not the volumes that it no longer uses.
  const current = vm ?? records.find(vmId)
  const isCommitted = current !== undefined && current.config.generationId === entry.generationId
  if (vm !== undefined && isCommitted && isOff(await driver.get(vmId))) {
    using _hold = switchFiles(core, vmId)
    await driver.define(await tools.specOf(vm))
    if (entry.firmware) await unpackFirmware({ driver, layers: tools.storage.layers }, vmId, entry.firmware)
    await observer.refresh(vmId)
  }
  const used = new Set([...records.complete()].flatMap(({ config }) => config.disks.map(disk => disk.volumeId)))
  const isKept = (error: unknown) => log(`A volume that the VM no longer uses is kept. ${messageOf(error)}`)
  const unneeded: string[] = []
  for (const volumeId of (isCommitted ? entry.oldVolumeIds : entry.newVolumeIds).filter(id => !used.has(id))) {
    try {
      tools.refuseInSnapshot(volumeId)
      if (current !== undefined) await refuseOriginal(context, current, [{ volumeId }])
      unneeded.push(volumeId)
    } catch (error) {
      isKept(error)
    }
  }
  if (isCommitted && entry.undo) await keepInBin(context, entry.undo, unneeded, log)
  for (const id of unneeded) await tools.storage.deleteVolume(id).catch(isKept)
  if (vm !== undefined && isCommitted)
    for (const each of entry.names ?? [])
      await passName(context, each).catch(error => log(`A volume cannot be named ${each.name}. ${messageOf(error)}`))
  await journal.delete(vmId)
  core.events.resource('vms', vmId, 'updated')
}

/** Replaces the firmware state that the next host of a VM would get: the restored disks may not boot with another. */
const replacingFirmware =
  ({ core }: BackupContext, vmId: string, firmware: Contents['firmware']): Step =>
  async () => {
    const states = openRecords(core.store, firmwareRecord)
    const kept = await states.get(vmId)
    return kept === undefined ? {} : await states.putting(vmId, { ...kept.value, ...firmware })()
  }

interface Wanted {
  /** With a new generation. Its disks replace those of the VM that have the same ids. */
  config: VmConfig
  /** Absent when the VM keeps its own. */
  firmware: Contents['firmware'] | undefined
  /** Those that `fill` creates, and that are deleted unless the VM gets them. */
  newVolumeIds: string[]
  by: string
}

async function undoOf(context: BackupContext, vm: StoredVm, { firmware, by }: Wanted): Promise<Replacement['undo']> {
  const { driver, tools } = context
  if ((await tools.storage.bin.hoursFor(vm)) === 0) return undefined
  const saved = {
    manifest: await manifestWithVolumesOf(context, vm),
    firmware: firmware && (await packFirmware({ driver, layers: tools.storage.layers }, vm.id)),
    createdAt: vm.createdAt,
    snapshotCount: 0,
    addresses: {},
    belongings: {},
  }
  return { entryId: newId(), by, saved }
}

/** Gives a VM that is off other volumes and settings, in one commit after `fill`. The old ones go into the recycle bin. */
export async function replaceVolumes(
  context: BackupContext,
  vm: StoredVm,
  wanted: Wanted,
  task: TaskContext,
  steps: { fill?(): Promise<void>; together?: Step; committed?(): Promise<void> },
): Promise<void> {
  const { config, firmware, newVolumeIds } = wanted
  await context.finishArrival(vm.id)
  await finishReplacement(context, vm.id, task.log)
  const pairs = vm.config.disks.flatMap(({ id, volumeId: oldId }) => {
    const next = config.disks.find(disk => disk.id === id && disk.volumeId !== oldId)
    return next === undefined ? [] : { id: next.volumeId, oldId }
  })
  const names: Replacement['names'] = []
  for (const pair of pairs) {
    const old = await readKind(context.core.store, volumeKind).header(pair.oldId)
    if (old !== undefined) names.push({ ...pair, name: old.name })
  }
  const undo = await undoOf(context, vm, wanted)
  await replacementJournal(context).put(vm.id, {
    generationId: config.generationId,
    newVolumeIds,
    oldVolumeIds: pairs.map(({ oldId }) => oldId),
    names,
    ...(firmware && { firmware }),
    ...(undo && { undo }),
  })
  try {
    await steps.fill?.()
    task.signal.throwIfAborted()
    if (!isOff(await context.driver.get(vm.id)))
      throw new ApiError('illegal_state', 'Another tool has started the VM. Shut it down, and restore it again.')
    const together = allOf([replacingFirmware(context, vm.id, firmware ?? {}), steps.together ?? (() => ({}))])
    await context.records.update(vm.id, { config }, undefined, { together })
    await steps.committed?.()
  } finally {
    await finishReplacement(context, vm.id, task.log)
  }
}

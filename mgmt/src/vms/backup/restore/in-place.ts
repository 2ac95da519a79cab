import { z } from 'zod'
import type { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import { firmwareRecord } from '../../../cluster/failover/vm-failover.kind.ts'
import { Id, Name } from '../../../core/api/common.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Step } from '../../../core/kinds/transaction.ts'
import { checkLoss } from '../../../core/loss/check-loss.ts'
import { withFreeName } from '../../../core/store/own.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { LIMITS } from '../../../model/hardware/limits.rules.ts'
import { volumeKind } from '../../../storage/storage.kind.ts'
import { inPool } from '../../../storage/volumes/intent.rules.ts'
import { unpackFirmware } from '../../context/firmware.ts'
import { switchFiles, type VmVerbs } from '../../context/vm.locks.ts'
import { busOf } from '../../devices/devices.rules.ts'
import { newGeneration } from '../../devices/identity.ts'
import { withConfig } from '../../intent.rules.ts'
import { startVm } from '../../power/start.ts'
import { isOff } from '../../power/vm.power.ts'
import { settingsToReturn } from '../../restrictions/restrictions.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import type { BackupRef } from '../backup.port.ts'
import { type Contents, PackedFirmware } from '../contents.rules.ts'
import { differencesOf } from './differences.rules.ts'
import { configAfter, withExcludedDisks } from './in-place.rules.ts'
import { checkDisks, encryptionLosses, namesIn, type PlannedRestore } from './preview.ts'
import { refuseTemplateStart, settingsFor } from './settings.ts'
import { planDisks, restoreVolumes } from './volumes.ts'

/** A restore in place fills new volumes, and one commit switches the VM to them. Until then it is untouched. */
const replacementRecord = defineRecord({
  key: 'settings/restoring-vm-',
  schema: z.strictObject({
    /** The VM has it from that commit on. */
    generationId: z.string().optional(),
    newVolumeIds: z.array(Id),
    oldVolumeIds: z.array(Id),
    /** Each new volume takes the name of the one that it replaces, when that is free. */
    names: z.array(z.strictObject({ id: Id, oldId: Id, name: Name })).optional(),
    firmware: PackedFirmware.optional(),
  }),
  scope: 'host',
})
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
  for (const id of isCommitted ? entry.oldVolumeIds : entry.newVolumeIds) {
    if (used.has(id)) continue
    try {
      tools.refuseInSnapshot(id)
      await tools.storage.deleteVolume(id)
    } catch (error) {
      log(`A volume that the VM no longer uses is kept. ${messageOf(error)}`)
    }
  }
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

const DETACHED = 'is detached, and kept as a volume'

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

export async function planInPlace(
  context: BackupContext,
  backup: BackupRef,
  contents: Contents,
  wanted: VmRestore & { replaceVmId: string },
  by: Requestor,
): Promise<PlannedRestore> {
  const { records } = context
  const vm = context.require(wanted.replaceVmId)
  if (vm.id !== contents.id) throw invalid(`This is not a backup of ${vm.name}. Restore it as a new VM.`, 'replaceVmId')
  if (wanted.identity) throw invalid('A VM that is restored in place keeps its identity.', 'identity')
  if (wanted.instant) throw invalid('Only a new VM can be started from a backup.', 'instant')
  if ((wanted.name ?? vm.name) !== vm.name) throw invalid('A VM that is restored in place keeps its name.', 'name')
  if ((wanted.hostId ?? vm.hostId) !== vm.hostId)
    throw invalid('A VM that is restored in place keeps its host.', 'hostId')
  refuseTemplateStart(vm.config, wanted)
  const isWhole = wanted.diskIds === undefined
  const settings = isWhole ? await settingsFor(context, contents, wanted, { ...vm, isCopy: false }) : undefined
  const plans = await planDisks(context, contents, wanted, by, vm.config.disks)
  const restored = plans.map(({ disk }) => disk)
  const excluded = isWhole ? (contents.excludedDisks ?? []) : []
  const disks = withExcludedDisks(restored, vm.config.disks, excluded)
  const former = configAfter(vm.config, settings?.config, disks)
  const config = { ...(await settingsToReturn(context.core.store, former, vm, by)), ...newGeneration() }
  if (config.pinnedCpus !== former.pinnedCpus) context.checks.cpuLayout(config, vm.hostId)
  if (wanted.disconnected) config.nics = config.nics.map(nic => ({ ...nic, connected: false }))
  if (config.disks.length > LIMITS.disks.max) throw invalid(`A VM has at most ${LIMITS.disks.max} disks.`, 'diskIds')
  context.checks.disks(config, config.disks.map(busOf))
  const replaced = vm.config.disks.filter(disk => restored.some(({ id }) => id === disk.id))
  const differences = [
    ...(settings?.notes ?? []),
    ...excluded.map(({ id, name }) => {
      const consequence = disks.some(disk => disk.id === id) ? 'it keeps its current data' : 'the VM lacks it'
      return `The disk ${name} was excluded from the backup, so ${consequence}`
    }),
    ...differencesOf(vm.config, config, await namesIn(context, contents, [config, vm.config]), DETACHED),
    ...checkDisks(plans),
    ...plans.map(({ former }) => `Disk ${former.name} gets the data of the backup, in a volume with a new ID`),
  ]
  const volumes = plans.map(({ disk, pool, former }) => ({
    ...inPool(disk.volumeId, pool?.id ?? '', former.name),
    ...(former.id && { copyOf: former.id }),
  }))
  const returning = plans.filter(({ former }) => former.id === undefined)
  checkLoss({ changes: [withConfig(vm.id, config), ...volumes], losses: encryptionLosses(contents, returning) })

  const run = async (task: TaskContext) => {
    await context.finishArrival(vm.id)
    await finishReplacement(context, vm.id, task.log)
    for (const line of differences) task.log(line)
    await replacementJournal(context).put(vm.id, {
      generationId: config.generationId,
      newVolumeIds: restored.map(({ volumeId }) => volumeId),
      oldVolumeIds: replaced.map(({ volumeId }) => volumeId),
      names: plans.flatMap(({ disk, former: { id, name } }) => (id ? { id: disk.volumeId, oldId: id, name } : [])),
      ...(isWhole && { firmware: contents.firmware }),
    })
    try {
      await restoreVolumes(context, vm, plans, { backup: { ...backup, salvage: wanted.salvage }, contents }, task)
      task.signal.throwIfAborted()
      if (!isOff(await context.driver.get(vm.id)))
        throw new ApiError('illegal_state', 'Another tool has started the VM. Shut it down, and restore it again.')
      const together = replacingFirmware(context, vm.id, isWhole ? contents.firmware : {})
      await records.update(vm.id, { config }, undefined, { together })
    } finally {
      await finishReplacement(context, vm.id, task.log)
    }
    if (!wanted.start) return
    task.log('Starting the VM')
    await startVm(context, vm.id, { reason: 'user' })
    await context.observer.refresh(vm.id)
  }
  return {
    preview: { name: vm.name, hostId: vm.hostId, differences },
    async start() {
      if (context.require(vm.id).revision !== vm.revision)
        throw new ApiError('locked', `"${vm.name}" has just been changed. Try again.`)
      const verbs: VmVerbs = wanted.start ? ['restore', 'start'] : ['restore']
      const volumeIds = [...replaced, ...restored].map(({ volumeId }) => volumeId)
      const title = `Restore ${vm.name} from a backup`
      return { task: await context.task('vm.restore', title, vm, by, run, { verbs, volumeIds }), vmId: vm.id }
    },
  }
}

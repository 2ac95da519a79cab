import type { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { checkLoss } from '../../../core/loss/check-loss.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { LIMITS } from '../../../model/hardware/limits.rules.ts'
import { inPool } from '../../../storage/volumes/intent.rules.ts'
import type { VmVerbs } from '../../context/vm.locks.ts'
import { busOf } from '../../devices/devices.rules.ts'
import { newGeneration } from '../../devices/identity.ts'
import { withConfig } from '../../intent.rules.ts'
import { startVm } from '../../power/start.ts'
import { settingsToReturn } from '../../restrictions/restrictions.ts'
import type { BackupContext } from '../backup.context.ts'
import type { BackupRef } from '../backup.port.ts'
import type { Contents } from '../contents.rules.ts'
import { differencesOf } from './differences.rules.ts'
import { configAfter, withExcludedDisks } from './in-place.rules.ts'
import { checkDisks, encryptionLosses, namesIn, type PlannedRestore } from './preview.ts'
import { replaceVolumes } from './replacement.ts'
import { refuseTemplateStart, settingsFor } from './settings.ts'
import { planDisks, restoreVolumes } from './volumes.ts'

const DETACHED = 'is detached, and kept as a volume'

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

export async function planInPlace(
  context: BackupContext,
  backup: BackupRef,
  contents: Contents,
  wanted: VmRestore & { replaceVmId: string },
  by: Requestor,
): Promise<PlannedRestore> {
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
    for (const line of differences) task.log(line)
    const newVolumeIds = restored.map(({ volumeId }) => volumeId)
    const firmware = isWhole ? contents.firmware : undefined
    await replaceVolumes(context, vm, { config, firmware, newVolumeIds, by: by.name }, task, {
      fill: () =>
        restoreVolumes(context, vm, plans, { backup: { ...backup, salvage: wanted.salvage }, contents }, task),
    })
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

import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { DEFAULT_PROJECT_ID, isSameProject, projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { nameTaken } from '../../core/kinds/names.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { allOf, transact } from '../../core/kinds/transaction.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { type BinEntry, binKind } from '../../storage/bin/bin.kind.ts'
import type { DeletedItemRestore } from '../../storage/bin/bin.schema.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { configAfter } from '../backup/restore/in-place.rules.ts'
import { replaceVolumes } from '../backup/restore/replacement.ts'
import { passes, settingsFor } from '../backup/restore/settings.ts'
import { busOf, whyNoHotPlug } from '../devices/devices.rules.ts'
import { newGeneration } from '../devices/identity.ts'
import { withConfig } from '../intent.rules.ts'
import { notingChange } from '../lifecycle/vm.defining.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { isOff } from '../power/vm.power.ts'
import { settingsToReturn } from '../restrictions/restrictions.ts'
import type { StoredVm } from '../vm.store.ts'
import { type BinContext, type PlannedUndo, titleOf } from './bin.context.ts'
import { type SavedVm, savedDiskRecord, savedVmRecord } from './bin.kind.ts'
import { isStillFree, missingDisk } from './restore-vm.ts'

/** Brings back volumes and disks, and the disks that a restore in place has replaced. */

const refOf = ({ id, name }: BinEntry) => ({ kind: binKind.name, id, name })
const changedMeanwhile = ({ name }: BinEntry) =>
  new ApiError('illegal_state', `"${name}" has been changed in the meantime. Try again.`)

async function planReturn({ core, tools }: BinContext, entry: BinEntry, projectId: string, name?: string) {
  const storageGiB = entry.config.volumes.reduce((sum, { sizeBytes }) => sum + sizeBytes / 2 ** 30, 0)
  await checkQuota(core.store, { projectId }, { storageGiB })
  return await tools.storage.bin.returning([entry], { projectId }, name)
}

/** The settings of the VM with its former disk. Undefined when it cannot have that any more. */
async function withFormerDisk({ core, checks }: BinContext, entry: BinEntry, vm: StoredVm | undefined) {
  const saved = (await openRecords(core.store, savedDiskRecord).get(entry.id))?.value
  if (saved === undefined || vm?.phase !== 'ready' || !isSameProject(vm, entry.config)) return undefined
  const { name, ...unnamed } = saved.disk
  const others = vm.config.disks.filter(({ id }) => id !== unnamed.id)
  const disk = others.some(other => other.name === name) ? unnamed : saved.disk
  const config = { ...vm.config, disks: others.toSpliced(saved.position, 0, disk) }
  const fits = others.length < LIMITS.disks.max && (await passes(() => checks.disks(config, config.disks.map(busOf))))
  return fits ? { vm, config, disk } : undefined
}

export async function planVolume(
  context: BinContext,
  entry: BinEntry,
  wanted: DeletedItemRestore,
): Promise<PlannedUndo> {
  const { core, records, observer, tools } = context
  const { resourceId, vm: formerVm } = entry.config
  const hasProject = await readKind(core.store, projectKind).has(projectIdOf(entry.config))
  const projectId = hasProject ? projectIdOf(entry.config) : DEFAULT_PROJECT_ID
  const attached = await withFormerDisk(context, entry, context.own(formerVm?.id ?? ''))
  // Nobody has chosen the name of a disk's volume.
  const askedName = wanted.name ?? (formerVm ? undefined : entry.name)
  if (askedName && (await openKind(core, volumeKind).findByName(askedName, projectId)))
    throw nameTaken(volumeKind, askedName)
  const volumes = await planReturn(context, entry, projectId, askedName)
  const name = volumes.names.get(resourceId)
  if (name === undefined) throw new ApiError('illegal_state', `The pool of "${entry.name}" has been removed.`)
  const step = allOf([volumes.step, openRecords(core.store, savedDiskRecord).deleting(entry.id)])
  const differences = [
    ...(hasProject ? [] : ['Its project is gone, so it is in the default project']),
    ...volumes.renamed,
  ]
  const preview = { name, differences }

  if (attached === undefined) {
    if (formerVm) differences.push(`${formerVm.name} is gone, has moved or has no place for it, so it is not attached`)
    const run = async (task: TaskContext) => {
      if ((await transact(core.store, [step])) === undefined) throw changedMeanwhile(entry)
      for (const line of differences) task.log(line)
      await volumes.committed()
    }
    const spec = {
      kind: 'deleted-item.restore',
      title: titleOf(name),
      targets: [refOf(entry), { kind: 'volumes', id: resourceId, name }],
    }
    return { preview, start: by => core.tasks.start({ ...spec, requestor: by.name }, run) }
  }

  const { vm, config, disk } = attached
  context.assertCan('attachDisk', vm)
  checkLoss({ changes: [withConfig(vm.id, config)] })
  const isOn = !isOff(observer.get(vm.id))
  const isPlugged = isOn && whyNoHotPlug(busOf(disk)) === undefined
  if (isOn && !isPlugged) differences.push(`The guest of ${vm.name} gets the disk at its next start`)
  const run = (task: TaskContext) =>
    notingChange(core, vm.id, async () => {
      await records.update(vm.id, { config }, vm.revision, { together: step })
      for (const line of differences) task.log(line)
      await volumes.committed()
      // After a boot of the host, a volume on Ceph has no device yet.
      if (isPlugged) await tools.storage.layers.ensurePermanentName(resourceId)
      const plug = { kind: 'plugDisk', diskId: disk.id, ifTakenBack: 'keep-volume' } as const
      await runSteps(tools, vm.id, [...(isPlugged ? [plug] : []), { kind: 'define' }], task)
      await observer.refresh(vm.id)
      core.events.resource('vms', vm.id, 'updated')
    })
  const options = { verbs: ['attachDisk'], volumeIds: [resourceId], more: [refOf(entry)], cancellable: false } as const
  return { preview, start: by => context.task('deleted-item.restore', titleOf(name), vm, by, run, options) }
}

/** The same switch as that of the restore, backwards. So what it replaces goes into the recycle bin in turn. */
export async function planReplaced(
  context: BinContext,
  entry: BinEntry,
  { manifest, firmware }: SavedVm,
  wanted: DeletedItemRestore,
  by: Requestor,
): Promise<PlannedUndo> {
  const { core, records } = context
  const vm = context.own(manifest.id)
  if (wanted.name !== undefined) throw invalidField('name', 'A VM that is restored in place keeps its name.')
  if (vm === undefined || !isSameProject(vm, entry.config)) {
    const advice = records.find(manifest.id) ? 'Move it back to its host and its project first.' : 'Restore it first.'
    throw new ApiError('illegal_state', `"${entry.name}" has been deleted or moved. ${advice}`)
  }
  context.assertCan('restore', vm)
  const volumes = await planReturn(context, entry, projectIdOf(vm))
  const disks: VmConfig['disks'] = []
  for (const disk of manifest.config.disks) {
    const isCurrent = vm.config.disks.some(({ volumeId }) => volumeId === disk.volumeId)
    if (isCurrent || volumes.names.has(disk.volumeId) || (await isStillFree(context, disk.volumeId, manifest)))
      disks.push(disk)
    else throw new ApiError('illegal_state', `${missingDisk(manifest, disk.id)}.`)
  }
  const settings = await settingsFor(context, manifest, { replaceVmId: vm.id }, { hostId: vm.hostId, isCopy: false })
  const former = configAfter(vm.config, settings.config, disks)
  const config = { ...(await settingsToReturn(core.store, former, vm, by)), ...newGeneration() }
  checkLoss({ changes: [withConfig(vm.id, config)] })
  const added = vm.config.disks.filter(({ id }) => disks.every(disk => disk.id !== id))
  const differences = [
    ...settings.notes,
    ...added.map(() => 'A disk that was added since is detached, and kept as a volume'),
  ]
  const together = allOf([volumes.step, openRecords(core.store, savedVmRecord).deleting(entry.id)])

  const run = async (task: TaskContext) => {
    for (const line of differences) task.log(line)
    await replaceVolumes(context, vm, { config, firmware, newVolumeIds: [], by: by.name }, task, {
      together,
      committed: volumes.committed,
    })
  }
  const volumeIds = [...new Set([...vm.config.disks, ...disks].map(({ volumeId }) => volumeId))]
  const options = { verbs: ['restore'], volumeIds, more: [refOf(entry)], cancellable: false } as const
  return {
    preview: { name: vm.name, differences },
    start: requestor =>
      context.task('deleted-item.restore', `Undo the restore of ${vm.name}`, vm, requestor, run, options),
  }
}

import { ApiError, notFound } from '../../core/api/errors.ts'
import { together } from '../../core/lib/together.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { underCeilingOf } from '../../model/hardware/lowest-limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { StepTools } from '../context/vm.tools.ts'
import { ATTACHED_LEVEL } from '../devices/attached.rules.ts'
import { storedBus } from '../devices/devices.rules.ts'
import { serialOf, settingsToKeep } from '../devices/serial.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import { describeStep, type Step } from './vm.plan.ts'

type Undo = () => Promise<unknown>
type Do<K extends Step['kind']> = (
  step: Extract<Step, { kind: K }>,
  vm: StoredVm,
  task: TaskContext,
  /** For a step that has to be undone although it failed, because it may have taken effect. */
  undos: Undo[],
) => Promise<Undo | undefined>

const NOT_RELEASED =
  'The guest has not released the disk yet. The removal is pending: it ends when the guest releases the disk, restarts or is switched off.'

/** The part of the config that follows from adding or removing a disk. */
const withDisks = (change: (disks: VmConfig['disks']) => VmConfig['disks']) => (current: StoredVm) => ({
  config: { ...current.config, disks: change(current.config.disks) },
})

/** The implementation of each step; the returned function undoes it. The compiler checks that no kind is missing. */
function executors({
  level,
  records,
  driver,
  storage,
  specOf,
  noteFiles,
  checks,
  finishRemovals,
  deleteDependents,
  layouts,
  windowsSetups,
  startNew,
  keepingVm,
}: StepTools): {
  [K in Step['kind']]: Do<K>
} {
  const diskOf = async (vm: StoredVm, diskId: string) => {
    const disk = (await specOf(vm)).disks.find(each => each.id === diskId)
    if (disk === undefined) throw notFound('disk', diskId)
    return disk
  }
  const noteDisk = async (vm: StoredVm, disk: VmConfig['disks'][number]): Promise<Undo> => {
    await records.update(
      vm.id,
      withDisks(disks => [...disks, disk]),
    )
    return () =>
      records.update(
        vm.id,
        withDisks(disks => disks.filter(each => each.id !== disk.id)),
      )
  }
  const markRemoval = (vm: StoredVm, diskId: string, removal: VmConfig['disks'][number]['removal']) =>
    records.update(
      vm.id,
      withDisks(disks =>
        disks.map(({ removal: _, ...disk }) => (disk.id === diskId && removal ? { ...disk, removal } : disk)),
      ),
    )
  /** Creates a volume for a disk. The default name may belong to a volume that an earlier VM of this name left. */
  const makeDisk = async (
    vm: StoredVm,
    { name, diskId, diskName, bus, limits, serial, ...step }: Extract<Step, { kind: 'createVolume' | 'cloneVolume' }>,
    make: (name: string) => Promise<{ id: string }>,
  ): Promise<Undo> => {
    const volume = await make(name).catch(error => {
      if (error instanceof ApiError && error.code === 'name_taken')
        return make(`${name.slice(0, 54)}-${diskId.slice(-8)}`)
      throw error
    })
    const temporary = 'temporary' in step && step.temporary
    const settings = { ...storedBus(bus), ...(limits && { limits }), ...(temporary && { temporary }) }
    const forget = await noteDisk(vm, {
      id: diskId,
      ...(diskName && { name: diskName }),
      volumeId: volume.id,
      ...settings,
      ...(serial && { serial }),
    })
    return async () => {
      await forget()
      await storage.deleteVolume(volume.id)
    }
  }
  return {
    async cloneVolume(step, vm, task) {
      const owner = { kind: 'vms', id: vm.id, name: vm.name } as const
      const { source, linked, poolId } = step
      return await makeDisk(vm, step, name => storage.layers.clone(source, { name, owner, linked, poolId }, task))
    },
    async createVolume(step, vm, task) {
      const { sizeBytes, imageId, content, poolId, provisioning } = step
      const owner = { kind: 'vms', id: vm.id, name: vm.name } as const
      const make = (asName: string) =>
        content === undefined
          ? storage.createVolume({ name: asName, sizeBytes, imageId, poolId, provisioning, owner }, task)
          : storage.archives.toVolume(content, { name: asName, owner, poolId }, task)
      return await makeDisk(vm, step, make)
    },
    async attachVolume({ diskId, diskName, volumeId, bus, ...step }, vm) {
      // Checked again now that the volume is locked: another request may have been first.
      await checks.volume(volumeId)
      await storage.layers.ensurePermanentName(volumeId)
      const { limits: kept, serial } = await storage.volumeForVm(volumeId)
      // A restored copy of the volume has the same one.
      const isFree = vm.config.disks.every(disk => settingsToKeep(disk).serial !== serial)
      const limits = step.limits ? underCeilingOf(kept, step.limits) : kept
      return await noteDisk(vm, {
        id: diskId,
        ...(diskName && { name: diskName }),
        volumeId,
        ...storedBus(bus),
        ...(limits && { limits }),
        ...(serial && isFree && { serial }),
        ...(level.current() >= ATTACHED_LEVEL && { attached: true }),
      })
    },
    async plugDisk({ diskId, ifTakenBack }, vm, _, undos) {
      const disk = await diskOf(vm, diskId)
      undos.push(async () => {
        if (await driver.detachDisk(vm.id, disk.path)) return
        // The volume cannot be deleted before the guest releases it.
        await markRemoval(vm, diskId, ifTakenBack)
        throw new Error(NOT_RELEASED)
      })
      const stored = vm.config.disks.find(({ id }) => id === diskId)
      await driver.attachDisk(vm.id, disk, stored && serialOf(stored))
      return undefined
    },
    async markRemoval({ diskId, removal }, vm) {
      const before = vm.config.disks.find(disk => disk.id === diskId)
      await markRemoval(vm, diskId, removal)
      return () => markRemoval(vm, diskId, before?.removal)
    },
    async unplugDisk({ diskId }, vm, task) {
      const disk = vm.config.disks.find(each => each.id === diskId)
      if (disk === undefined) throw notFound('disk', diskId)
      await noteFiles(vm)
      const { path } = await storage.volumeForVm(disk.volumeId)
      if (!(await driver.detachDisk(vm.id, path))) task.log(NOT_RELEASED)
      return undefined
    },
    async finishRemovals(_, vm) {
      await finishRemovals(vm.id)
      return undefined
    },
    async define(_, vm) {
      const isNew = await driver.define(await specOf(vm), { isNew: vm.phase === 'creating' })
      // A definition that existed before is created again from the record by the next start.
      return isNew ? () => driver.undefine(vm.id) : undefined
    },
    async copyVariables({ snapshotId }, vm, task) {
      // Not the TPM: it identifies a machine.
      await driver
        .restoreFirmware(vm.id, { variables: storage.layers.statePath(snapshotId, 'firmware') })
        .catch(error => task.log(`They stay as new, so the firmware may not find the system: ${error}`))
      // With a new TPM, nothing is sealed to the former certificates.
      if (vm.config.secureBoot)
        await driver.secureBoot
          .addCertificates(vm.id)
          .catch(error => task.log(`The Secure Boot certificates could not be updated: ${error}`))
      return undefined
    },
    async setReady(_, vm) {
      await records.update(vm.id, { phase: 'ready' })
      return undefined
    },
    async start(_, vm) {
      try {
        await startNew(vm.id)
      } catch (cause) {
        if (!(cause instanceof ApiError)) throw cause
        throw new ApiError(cause.code, `VM created, but it could not be started: ${cause.message}`, { cause })
      }
      return undefined
    },
    async markDeleting({ keptIds, binnedBy: by }, vm, task) {
      await noteFiles(vm)
      const { kept = [], disks = [] } = Object.groupBy(vm.config.disks, disk =>
        keptIds.includes(disk.volumeId) ? 'kept' : 'disks',
      )
      for (const disk of kept) {
        const { volumeId } = disk
        await storage.keepSettings(volumeId, settingsToKeep(disk))
        const name = await storage.volumeForVm(volumeId).then(
          volume => volume.name,
          () => volumeId,
        )
        task.log(`Keeping the volume ${name}`)
      }
      const volumeIds = disks.map(({ volumeId }) => volumeId)
      const entry = by && (await keepingVm(vm, { volumeIds, by }, task.log))
      const marked = { config: { ...vm.config, disks }, phase: 'deleting' } as const
      await records.update(vm.id, marked, undefined, entry && { together: entry.step })
      await entry?.committed()
      return undefined
    },
    async undefine(_, vm) {
      // No guest may write to volumes that are about to be deleted; one that is missing or off need not be stopped.
      await driver.act(vm.id, 'stop').catch(async problem => {
        const power = (await driver.get(vm.id))?.power ?? 'off'
        if (power !== 'off' && power !== 'crashed') throw problem
      })
      await driver.undefine(vm.id)
      return undefined
    },
    async deleteSnapshots(_, vm) {
      await deleteDependents(vm)
      return undefined
    },
    async deleteVolumes({ volumeIds }) {
      for (const id of volumeIds) await storage.deleteVolume(id)
      return undefined
    },
    async deleteOwnedVolumes(_, vm) {
      for (const id of await storage.volumesOwnedBy(vm.id)) await storage.deleteVolume(id)
      return undefined
    },
    async deleteRecord(_, vm) {
      await layouts.forget(vm.id)
      if (await windowsSetups.has(vm.id)) await windowsSetups.delete(vm.id)
      await records.delete(vm.id)
      return undefined
    },
  }
}

/**
 * Performs steps in order. When one fails, or the task is cancelled, the completed ones are undone in reverse order and
 * the error is thrown again. An undo that fails is written to the task's log and stops the undoing: earlier steps
 * remain too, because a disk that the guest does not release is still a disk of the VM. A step that cannot be undone
 * (`setReady`, deletions) stops it as well: the steps before it remain.
 */
export async function runSteps(
  tools: StepTools,
  vmId: string,
  steps: readonly Step[],
  task: TaskContext,
): Promise<void> {
  const table = executors(tools)
  const undos: Undo[] = []
  const final = new Set<Step['kind']>([
    'setReady',
    // A request to the guest cannot be undone: it may release the disk at any moment.
    'unplugDisk',
    'markDeleting',
    'deleteSnapshots',
    'deleteVolumes',
    'deleteOwnedVolumes',
    'deleteRecord',
  ])
  try {
    for (const [index, step] of steps.entries()) {
      task.signal.throwIfAborted()
      task.log(describeStep(step))
      const vm = tools.records.find(vmId)
      if (vm === undefined) throw notFound('virtual machine', vmId)
      // The table maps each kind to the function for its own step; the compiler cannot follow that through an index.
      const run = table[step.kind] as Do<Step['kind']>
      const undo = await run(step, vm, task, undos)
      if (undo !== undefined) undos.push(undo)
      if (final.has(step.kind)) undos.length = 0
      task.progress(index + 1, steps.length)
    }
  } catch (error) {
    if (undos.length > 0) task.log('Failed; rolling back')
    try {
      for (const undo of undos.reverse()) await undo()
    } catch (problem) {
      task.log(`The rest could not be undone: ${problem instanceof Error ? problem.message : problem}`)
    }
    tools.invalidateDefinition(vmId)
    throw error
  }
}

/** Steps that run for several VMs at the same time, because they mostly wait for the disk. */
const SHARED = new Set<Step['kind']>(['cloneVolume', 'setReady'])

/**
 * Runs plans of equal steps, each step for all VMs before the next one. When one fails, nothing is undone: the caller
 * deletes what is incomplete.
 */
export async function runAlike(
  tools: StepTools,
  vms: readonly { id: string; steps: readonly Step[] }[],
  task: TaskContext,
): Promise<void> {
  for (const [index, { kind }] of vms[0]?.steps.entries() ?? []) {
    const run = ({ id, steps }: (typeof vms)[number]) => runSteps(tools, id, steps.slice(index, index + 1), task)
    if (SHARED.has(kind)) await together(vms.map(run))
    else for (const vm of vms) await run(vm)
  }
}

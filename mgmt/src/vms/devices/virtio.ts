import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext, TaskControl } from '../../core/tasks/task-engine.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { VmVerbs } from '../context/vm.locks.ts'
import { poolForNewDisk } from '../lifecycle/vm.default-pool.ts'
import { redefine } from '../lifecycle/vm.edit.ts'
import { planAddDisk, planRemoveDisk } from '../lifecycle/vm.plan.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { startVm } from '../power/start.ts'
import { isOff, SHUTDOWN_MS, shutDown } from '../power/vm.power.ts'
import { notingReboot } from '../power/vm.reboot.ts'
import type { SnapshotConfig } from '../snapshots/snapshot.kind.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { busOf, modelOf, withBus, withModel } from './devices.rules.ts'
import { isVirtio, whyNotToVirtio } from './virtio.rules.ts'
import type { VirtioPrepare, VirtioUndo } from './virtio.schema.ts'

type Context = PowerContext & Pick<VmContext, 'view' | 'powerOf' | 'presets' | 'edit'>

const GIB = 1024 ** 3

const refused = (reason: string) => new ApiError('illegal_state', reason)

/** Inserts the drivers' CD, and adds a small VirtIO disk that makes the guest load their storage driver. */
export async function prepareVirtio(
  context: Context,
  vm: StoredVm,
  { driversImageId }: VirtioPrepare,
  by: Requestor,
): Promise<Task> {
  context.assertCan('attachDisk', vm)
  if (driversImageId !== undefined) await context.checks.iso(driversImageId)
  const needsDisk = vm.config.disks.every(disk => disk.bus !== 'virtio')
  if (needsDisk && vm.config.disks.length >= LIMITS.disks.max)
    throw refused(`A VM has at most ${LIMITS.disks.max} disks. Change the bus of a data disk to VirtIO instead.`)
  const run = async (task: TaskControl) => {
    const isOn = !isOff(await context.observer.refresh(vm.id))
    if (driversImageId !== undefined) {
      const imageId = await context.tools.storage.bringImage(driversImageId, task)
      // A second drive cannot be added to a running VM.
      const medium = isOn ? { cdromImageId: imageId } : { driversImageId: imageId }
      await redefine(context, vm, ({ config }) => ({ config: { ...config, ...medium } }), undefined, isOn)
    }
    if (!needsDisk) return
    const poolId = await poolForNewDisk(context, vm, by)
    const volume = { name: `${vm.name.slice(0, 51)}-virtio-prep`, sizeBytes: GIB, imageId: null, poolId }
    const disk = { kind: 'createVolume', diskId: newId(), ...volume, bus: 'virtio', temporary: true } as const
    await runSteps(context.tools, vm.id, planAddDisk(disk, isOn), task)
    await context.observer.refresh(vm.id)
  }
  return await context.task('vm.prepare-virtio', `Prepare ${vm.name} for VirtIO`, vm, by, run, {
    verbs: ['attachDisk', 'changeMedia'],
  })
}

/** What the switch needs of snapshots. */
export interface VirtioSnapshots {
  refuseTake(vm: StoredVm): void
  takeBeforeVirtio(vm: StoredVm, task: TaskContext): Promise<void>
  stateOf(vmId: string, id: string): Pick<SnapshotConfig, 'vm'>
}

/**
 * Changes all disks and adapters to VirtIO, after a snapshot. A running VM is shut down for that and started again, also
 * when the switch fails.
 */
export async function switchToVirtio(
  context: Context,
  snapshots: VirtioSnapshots,
  vm: StoredVm,
  by: Requestor,
  shutdownMs = SHUTDOWN_MS,
): Promise<Task> {
  const wasRunning = context.powerOf(vm) === 'running'
  const verbs: VmVerbs = wasRunning ? ['shutdown', 'changeBus', 'snapshot', 'start'] : ['changeBus', 'snapshot']
  context.assertCan(verbs, vm)
  const reason = whyNotToVirtio(context.view(vm).config)
  if (reason !== undefined) throw refused(reason)
  snapshots.refuseTake(vm)
  const change = async (task: TaskContext) => {
    await refuseUnlessOff(context, vm)
    await removeTemporaryDisks(context, vm, task)
    await snapshots.takeBeforeVirtio(context.require(vm.id), task)
    task.log('Changing its disks and network adapters to VirtIO')
    await redefine(context, context.require(vm.id), ({ config }) => ({ config: withVirtio(config) }))
  }
  const run = async (task: TaskControl) => {
    if (!wasRunning) return await change(task)
    await notingReboot(context, vm.id, task, async () => {
      // No other task may start it before it has its new devices.
      await shutDown(context, vm.id, { ...task, unlock() {} }, shutdownMs)
      try {
        await change(task)
      } finally {
        task.log('Starting it')
        await startVm(context, vm.id, { reason: 'reboot' })
        await context.observer.refresh(vm.id)
      }
    })
  }
  return await context.task('vm.switch-to-virtio', `Switch ${vm.name} to VirtIO`, vm, by, run, { verbs })
}

/** Gives a VM that is off the buses and models of a snapshot again. Unlike a revert, that keeps its data. */
export async function undoVirtio(
  context: Context,
  snapshots: VirtioSnapshots,
  vm: StoredVm,
  { snapshotId }: VirtioUndo,
): Promise<void> {
  context.assertCan('changeBus', vm)
  const then = snapshots.stateOf(vm.id, snapshotId).vm
  const next = withDevicesOf(vm.config, then)
  context.checks.disks(next, next.disks.map(busOf))
  await context.edit(vm.id, ['changeBus'], 'the switch to VirtIO is being undone', () =>
    redefine(context, vm, ({ config }) => ({ config: withDevicesOf(config, then) })),
  )
}

async function refuseUnlessOff({ observer }: Pick<VmContext, 'observer'>, { id }: StoredVm): Promise<void> {
  if (!isOff(await observer.refresh(id))) throw refused('The VM was started in the meantime. Try again.')
}

/** The volume of one that a snapshot contains is kept. */
async function removeTemporaryDisks(
  { tools }: Pick<VmContext, 'tools'>,
  vm: StoredVm,
  task: TaskContext,
): Promise<void> {
  const isInSnapshot = (volumeId: string) => {
    try {
      tools.refuseInSnapshot(volumeId)
      return false
    } catch (error) {
      if (error instanceof ApiError && error.code === 'in_use') return true
      throw error
    }
  }
  for (const disk of vm.config.disks.filter(each => each.temporary))
    await runSteps(tools, vm.id, planRemoveDisk(disk, false, !isInSnapshot(disk.volumeId)), task)
}

const withVirtio = (config: VmConfig): VmConfig => ({
  ...config,
  disks: config.disks.map(disk => (isVirtio(busOf(disk)) ? disk : withBus(disk, 'virtio'))),
  nics: config.nics.map(nic => withModel(nic, 'virtio')),
})

/** Devices that were added since stay as they are. */
const withDevicesOf = (config: VmConfig, then: VmConfig): VmConfig => ({
  ...config,
  disks: config.disks.map(disk => withBus(disk, busOf(then.disks.find(({ id }) => id === disk.id) ?? disk))),
  nics: config.nics.map(nic => withModel(nic, modelOf(then.nics.find(({ id }) => id === nic.id) ?? nic))),
})

import { isDeepStrictEqual } from 'node:util'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { networksOf, withNetworks } from '../../model/guest/networks.rules.ts'
import { LIMITS } from '../../model/hardware/limits.rules.ts'
import type { NewDisk, NewNic, VmDiskUpdate, VmNicUpdate } from '../../model/vms/device-config.schema.ts'
import type { DiskBus } from '../../model/vms/devices.schema.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { inPool } from '../../storage/volumes/intent.rules.ts'
import { startLockOf } from '../context/vm.locks.ts'
import { dataOfVm, withConfig } from '../intent.rules.ts'
import { poolForNewDisk } from '../lifecycle/vm.default-pool.ts'
import { redefine } from '../lifecycle/vm.edit.ts'
import { refuseOriginal } from '../lifecycle/vm.original.ts'
import { planAddDisk, planDisk, planRemoveDisk } from '../lifecycle/vm.plan.ts'
import { newStorageGiB } from '../lifecycle/vm.quota.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { withCeilings, withDiskCeiling } from '../restrictions/ceilings.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import { volumeName } from '../vm.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import {
  changedDisk,
  changedNic,
  checkChangedDevices,
  checkNames,
  checkNewDisk,
  deviceVerbs,
  newNic,
} from './device-config.ts'
import { busOf, whyNoHotPlug } from './devices.rules.ts'

type Context = VmBasics & Pick<VmContext, 'checks' | 'view' | 'presets' | 'assertCan' | 'task' | 'edit'>

const isOn = (context: Pick<VmContext, 'view'>, record: StoredVm) =>
  ['running', 'paused'].includes(context.view(record).state.power)

function refuseHotPlug(bus: DiskBus): void {
  const reason = whyNoHotPlug(bus)
  if (reason !== undefined) throw new ApiError('illegal_state', reason)
}

/** Adds a new or an existing volume as a disk, to the running guest too. */
export async function addDisk(context: Context, record: StoredVm, request: NewDisk, by: Requestor): Promise<Task> {
  context.assertCan('attachDisk', record)
  const isPlaced = (request.volumeId ?? request.poolId) !== undefined
  const wanted = isPlaced ? request : { ...request, poolId: await poolForNewDisk(context, record, by) }
  if (record.config.disks.length >= LIMITS.disks.max)
    throw new ApiError('illegal_state', `A VM has at most ${LIMITS.disks.max} disks.`)
  const on = isOn(context, record)
  if (on) refuseHotPlug(wanted.bus)
  context.checks.disks(record.config, [...record.config.disks.map(busOf), wanted.bus])
  const { disks } = record.config
  checkNames('disk', [...disks, wanted])
  await checkNewDisk(context, wanted)
  await checkQuota(context.core.store, record, { storageGiB: newStorageGiB(wanted) })
  const settings = !by.isMember ? withDiskCeiling(wanted) : wanted
  const disk = planDisk(settings, volumeName(record.name, disks.length + 1), newId())
  const { volumeId = newId(), poolId = context.tools.storage.localPoolId() } = wanted
  const added = { ...record.config, disks: [...disks, { id: disk.diskId, volumeId, bus: 'virtio' as const }] }
  const created = disk.kind === 'createVolume' ? [inPool(volumeId, poolId, disk.name)] : []
  checkLoss({ changes: [withConfig(record.id, added), ...created] })
  const run = async (task: TaskContext) => {
    await runSteps(context.tools, record.id, planAddDisk(disk, on), task)
    await context.observer.refresh(record.id)
  }
  // Locked too: two VMs that request one volume at the same time must not both get it.
  const volumeIds = disk.kind === 'attachVolume' ? [disk.volumeId] : []
  return await context.task('vm.add-disk', `Add a disk to ${record.name}`, record, by, run, {
    verbs: ['attachDisk'],
    volumeIds,
  })
}

/** Removes a disk, from the running guest too; its volume is kept unless it is to be deleted. */
export async function removeDisk(
  context: Context,
  record: StoredVm,
  diskId: string,
  deleteVolume: boolean,
  by: Requestor,
): Promise<Task> {
  const disk = record.config.disks.find(each => each.id === diskId)
  if (disk === undefined) throw notFound('disk', diskId)
  context.assertCan('detachDisk', record)
  const on = isOn(context, record)
  if (on) refuseHotPlug(busOf(disk))
  if (deleteVolume) {
    context.tools.refuseInSnapshot(disk.volumeId)
    await refuseOriginal(context, record, [disk])
    checkLoss({ losses: [dataOfVm(record, 'A disk')], accepts: ['data'] })
  }
  const run = async (task: TaskContext) => {
    await runSteps(context.tools, record.id, planRemoveDisk(disk, on, deleteVolume), task)
    await context.observer.refresh(record.id)
  }
  // Locked too: until the removal has finished, it must not be attached elsewhere.
  const volumeIds = [disk.volumeId]
  return await context.task('vm.remove-disk', `Remove a disk from ${record.name}`, record, by, run, {
    verbs: ['detachDisk'],
    volumeIds,
  })
}

/**
 * Changes the name, limits or bus of a disk. The bus cannot be a pending change: libvirt matches the disks of the running
 * VM and of its definition by their target names, so a snapshot would leave the definition with the old file.
 */
export async function updateDisk(
  context: Context,
  record: StoredVm,
  diskId: string,
  change: VmDiskUpdate,
  by: Requestor,
): Promise<StoredVm> {
  if (!record.config.disks.some(disk => disk.id === diskId)) throw notFound('disk', diskId)
  return await updateDevices(context, record, config => {
    const next = { ...config, disks: config.disks.map(disk => (disk.id === diskId ? changedDisk(disk, change) : disk)) }
    return !by.isMember ? withCeilings(config, next) : next
  })
}

async function updateDevices(
  context: Context,
  record: StoredVm,
  change: (config: VmConfig) => VmConfig,
): Promise<StoredVm> {
  const next = change(record.config)
  const verbs = deviceVerbs(record.config, next)
  context.assertCan(verbs, record)
  await checkChangedDevices(context, record, next)
  // The store skips an unchanged record only when it is given the revision.
  const revision = isDeepStrictEqual(next, record.config) ? record.revision : undefined
  return await context.edit(record.id, verbs, 'a device is being changed', () =>
    redefine(context, record, ({ config }) => ({ config: change(config) }), revision),
  )
}

/** Enlarges the volume of a disk of a running VM. */
export async function growDisk(context: Context, volumeId: string, sizeBytes: number): Promise<void> {
  const { records, driver, tools } = context
  const record = [...records.complete()].find(vm => vm.config.disks.some(disk => disk.volumeId === volumeId))
  if (record === undefined) throw notFound('virtual machine', `with the volume ${volumeId}`)
  if (record.config.disks.some(disk => disk.volumeId === volumeId && busOf(disk) === 'nvme'))
    throw new ApiError('illegal_state', 'An NVMe disk cannot grow while its VM is on. Shut it down first.')
  await context.edit(record.id, ['growDisk'], 'a disk is being enlarged', async () => {
    await tools.noteFiles(record)
    const { path } = await tools.storage.volumeForVm(volumeId)
    await driver.growDisk(record.id, path, sizeBytes)
  })
}

/** Adds a network adapter, to the running guest too. */
export async function addNic(context: Context, record: StoredVm, wanted: NewNic): Promise<StoredVm> {
  context.assertCan('editHardware', record)
  if (record.config.nics.length >= LIMITS.nics.max)
    throw new ApiError('illegal_state', `A VM has at most ${LIMITS.nics.max} network adapters.`)
  if (wanted.connected !== false) refuseSuperseded(context, record)
  checkNames('network adapter', [...record.config.nics, wanted])
  const nic = await newNic(context, { projectId: record.projectId, nics: record.config.nics }, wanted)
  const { projectId, config: before } = record
  await context.checks.staticAddresses({ projectId, configs: [{ ...before, nics: [...before.nics, nic] }], before })
  return await context.edit(record.id, ['editHardware'], 'a network adapter is being added', () =>
    redefine(context, record, current => ({ config: { ...current.config, nics: [...current.config.nics, nic] } })),
  )
}

/** The VM at the other site has the same addresses. */
function refuseSuperseded({ core }: Context, { id }: StoredVm): void {
  if (startLockOf(core, id) !== 'superseded') return
  const message = 'It has failed over to another site, so its network adapters stay disconnected. Allow starts first.'
  throw new ApiError('illegal_state', message)
}

/** Connects a network adapter to another network, or connects or disconnects its cable. */
export async function updateNic(
  context: Context,
  record: StoredVm,
  nicId: string,
  change: VmNicUpdate,
): Promise<StoredVm> {
  if (!record.config.nics.some(nic => nic.id === nicId)) throw notFound('network adapter', nicId)
  if (change.connected) refuseSuperseded(context, record)
  return await updateDevices(context, record, config => ({
    ...config,
    nics: config.nics.map(nic => (nic.id === nicId ? changedNic(nic, change) : nic)),
  }))
}

/** The config without an adapter; the others keep their fixed addresses. */
function withoutNic(config: VmConfig, nicId: string): VmConfig {
  const { nics, cloudInit } = config
  const removed = nics.findIndex(nic => nic.id === nicId)
  // The only adapter may be about to be replaced.
  const networks = cloudInit && nics.length > 1 && networksOf(cloudInit).filter((_, index) => index !== removed)
  return {
    ...config,
    nics: nics.filter(nic => nic.id !== nicId),
    ...(networks && { cloudInit: withNetworks(cloudInit, networks) }),
  }
}

/** Removes a network adapter, from the running guest too: if the guest does not release it, a restart does. */
export async function removeNic(context: Context, record: StoredVm, nicId: string): Promise<StoredVm> {
  if (!record.config.nics.some(nic => nic.id === nicId)) throw notFound('network adapter', nicId)
  return await context.edit(record.id, ['editHardware'], 'a network adapter is being removed', () =>
    redefine(context, record, current => ({ config: withoutNic(current.config, nicId) })),
  )
}

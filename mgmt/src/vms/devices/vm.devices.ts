import type { z } from 'zod'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { refuseOriginal } from '../clones/vm.original.ts'
import { networksOf, withNetworks } from '../cloud-init/networks.rules.ts'
import { burstProblem } from '../hardware/hardware.rules.ts'
import { LIMITS } from '../hardware/limits.rules.ts'
import { newMac } from '../lifecycle/vm.checks.ts'
import { redefine } from '../lifecycle/vm.edit.ts'
import { requireLevelFor } from '../lifecycle/vm.level.ts'
import { planAddDisk, planRemoveDisk, type Step, volumeName } from '../lifecycle/vm.plan.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import type { VmContext } from '../vm.context.ts'
import type { NewNic, VmConfig, VmDiskAdd, VmDiskUpdate, VmNicUpdate } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { busOf, storedModel, whyNoHotPlug, withBus, withModel } from './devices.rules.ts'
import type { DiskBus } from './devices.schema.ts'

const GIB = 1024 ** 3

const isOn = (context: VmContext, record: StoredVm) => ['running', 'paused'].includes(context.view(record).state.power)

function refuseHotPlug(bus: DiskBus): void {
  const reason = whyNoHotPlug(bus)
  if (reason !== undefined) throw new ApiError('illegal_state', reason)
}

/** Adds a new or an existing volume as a disk, to the running guest too. */
export async function addDisk(
  context: VmContext,
  record: StoredVm,
  wanted: z.infer<typeof VmDiskAdd>,
  by: Requestor,
): Promise<Task> {
  context.assertCan('attachDisk', record)
  if (record.config.disks.length >= LIMITS.disks.max)
    throw new ApiError('illegal_state', `A VM has at most ${LIMITS.disks.max} disks.`)
  const on = isOn(context, record)
  requireLevelFor(context.core.level, { disks: [wanted] })
  if (on) refuseHotPlug(wanted.bus)
  context.checks.disks(record.config, [...record.config.disks.map(busOf), wanted.bus])
  const disk = await diskStep(context, record, wanted)
  const run = async (task: TaskContext) => {
    await runSteps(context.tools, record.id, planAddDisk(disk, on), task)
    await context.observer.refresh(record.id)
  }
  // Locked too: two VMs that request one volume at the same time must not both get it.
  const volumeIds = disk.kind === 'attachVolume' ? [disk.volumeId] : []
  return await context.task('vm.add-disk', `Add a disk to ${record.name}`, record, by, run, { volumeIds })
}

type DiskStep = Extract<Step, { kind: 'createVolume' | 'attachVolume' }>

async function diskStep({ checks }: VmContext, record: StoredVm, wanted: z.infer<typeof VmDiskAdd>): Promise<DiskStep> {
  const { bus } = wanted
  if ('volumeId' in wanted) {
    await checks.volume(wanted.volumeId)
    return { kind: 'attachVolume', diskId: newId(), volumeId: wanted.volumeId, bus }
  }
  const { imageId, sizeGiB, poolId, provisioning } = wanted
  await checks.pool(poolId, provisioning)
  if (imageId !== null) await checks.diskImage(imageId, sizeGiB)
  const name = volumeName(record.name, record.config.disks.length + 1)
  const sizeBytes = sizeGiB * GIB
  return { kind: 'createVolume', diskId: newId(), name, sizeBytes, imageId, poolId, provisioning, bus }
}

/** Removes a disk, from the running guest too; its volume is kept unless it is to be deleted. */
export async function removeDisk(
  context: VmContext,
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
  }
  const run = async (task: TaskContext) => {
    await runSteps(context.tools, record.id, planRemoveDisk(disk, on, deleteVolume), task)
    await context.observer.refresh(record.id)
  }
  // Locked too: until the removal has finished, it must not be attached elsewhere.
  const volumeIds = [disk.volumeId]
  return await context.task('vm.remove-disk', `Remove a disk from ${record.name}`, record, by, run, { volumeIds })
}

/**
 * Changes the limits of a disk, or its bus. The bus cannot be a pending change: libvirt matches the disks of the running
 * VM and of its definition by their target names, so a snapshot would leave the definition with the old file.
 */
export async function updateDisk(
  context: VmContext,
  record: StoredVm,
  diskId: string,
  { limits, bus }: z.infer<typeof VmDiskUpdate>,
): Promise<StoredVm> {
  const present = record.config.disks.find(disk => disk.id === diskId)
  if (present === undefined) throw notFound('disk', diskId)
  const problem = limits && burstProblem(limits)
  if (problem !== undefined) throw new ApiError('invalid_request', problem, { details: { limits: problem } })
  const changed = (disks: VmConfig['disks']) =>
    disks.map(disk => (disk.id === diskId ? { ...withBus(disk, bus ?? busOf(disk)), ...(limits && { limits }) } : disk))
  context.assertCan('editHardware', record)
  if (bus !== undefined && bus !== busOf(present)) {
    requireLevelFor(context.core.level, { disks: [{ bus }] })
    context.assertCan('changeBus', record)
    context.checks.disks(record.config, changed(record.config.disks).map(busOf))
  }
  return await context.exclusively(record.id, () =>
    redefine(context, record, ({ config }) => ({ config: { ...config, disks: changed(config.disks) } })),
  )
}

/** Enlarges the volume of a disk of a running VM. */
export async function growDisk(context: VmContext, volumeId: string, sizeBytes: number): Promise<void> {
  const { records, driver, tools } = context
  const record = [...records.complete()].find(vm => vm.config.disks.some(disk => disk.volumeId === volumeId))
  if (record === undefined) throw notFound('virtual machine', `with the volume ${volumeId}`)
  context.assertCan('growDisk', record)
  if (record.config.disks.some(disk => disk.volumeId === volumeId && busOf(disk) === 'nvme'))
    throw new ApiError('illegal_state', 'An NVMe disk cannot grow while its VM is on. Shut it down first.')
  await context.exclusively(record.id, async () => {
    await tools.noteFiles(record)
    const { path } = await tools.storage.volumeForVm(volumeId)
    await driver.growDisk(record.id, path, sizeBytes)
  })
}

/** Adds a network adapter, to the running guest too. */
export async function addNic(context: VmContext, record: StoredVm, wanted: z.infer<typeof NewNic>): Promise<StoredVm> {
  context.assertCan('editHardware', record)
  if (record.config.nics.length >= LIMITS.nics.max)
    throw new ApiError('illegal_state', `A VM has at most ${LIMITS.nics.max} network adapters.`)
  requireLevelFor(context.core.level, { nics: [wanted] })
  const { networkId, model, mac = newMac() } = wanted
  await context.checks.network(networkId)
  context.checks.mac(mac, [])
  const nic = { id: newId(), networkId, mac, ...storedModel(model) }
  return await context.exclusively(record.id, () =>
    redefine(context, record, present => ({ config: { ...present.config, nics: [...present.config.nics, nic] } })),
  )
}

/** Connects a network adapter to another network, or connects or disconnects its cable. */
export async function updateNic(
  context: VmContext,
  record: StoredVm,
  nicId: string,
  change: z.infer<typeof VmNicUpdate>,
): Promise<StoredVm> {
  if (!record.config.nics.some(nic => nic.id === nicId)) throw notFound('network adapter', nicId)
  context.assertCan('editHardware', record)
  if (change.networkId !== undefined) await context.checks.network(change.networkId)
  requireLevelFor(context.core.level, { nics: [change] })
  const { networkId, connected, model } = change
  const changed = (nic: VmConfig['nics'][number]): VmConfig['nics'][number] => ({
    ...(model === undefined ? nic : withModel(nic, model)),
    ...(networkId !== undefined && { networkId }),
    ...(connected !== undefined && { connected }),
  })
  return await context.exclusively(record.id, () =>
    redefine(context, record, ({ config }) => ({
      config: { ...config, nics: config.nics.map(nic => (nic.id === nicId ? changed(nic) : nic)) },
    })),
  )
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
export async function removeNic(context: VmContext, record: StoredVm, nicId: string): Promise<StoredVm> {
  if (!record.config.nics.some(nic => nic.id === nicId)) throw notFound('network adapter', nicId)
  context.assertCan('editHardware', record)
  return await context.exclusively(record.id, () =>
    redefine(context, record, present => ({ config: withoutNic(present.config, nicId) })),
  )
}

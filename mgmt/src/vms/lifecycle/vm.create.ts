import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { refuseOriginal } from '../clones/vm.original.ts'
import { storedCloudInit } from '../cloud-init/cloud-init.ts'
import { storedModel, whyUefiCannotBoot } from '../devices/devices.rules.ts'
import { newIdentity } from '../devices/identity.ts'
import { bringMedia } from '../devices/vm.media.ts'
import { presetCpuModel } from '../hardware/cpu-level.rules.ts'
import { HardwareOptions } from '../hardware/hardware.schema.ts'
import { presetGrowth, presetPlatform, presetSecurity } from '../hardware/presets.rules.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmConfig, VmCreate } from '../vm.schema.ts'
import type { StoredVm } from '../vm.store.ts'
import { type Medium, newMac } from './vm.checks.ts'
import { requireLevelFor } from './vm.level.ts'
import { planCreate, planDelete, planFinishDelete, planUndoCreate } from './vm.plan.ts'
import { runSteps } from './vm.steps.ts'

/**
 * Creates a VM: its record at once, in the phase `creating`, everything else in a task. Throws `invalid_request` for
 * impossible settings and `name_taken`, before anything is changed.
 */
export async function createVm(
  context: VmContext,
  wanted: VmCreate,
  by: Requestor,
): Promise<{ task: Task; vmId: string }> {
  const { records, core, tools, checks } = context
  const hostId = wanted.hostId ?? core.hostId
  checks.host(hostId)
  const buses = wanted.disks.map(disk => disk.bus)
  const needsBios = whyUefiCannotBoot({ ...wanted, firmware: 'uefi' }, buses[0]) !== undefined
  const platform = presetPlatform(
    { ...wanted, firmware: wanted.firmware ?? (needsBios ? 'bios' : undefined) },
    {
      guestType: wanted.guestType,
      virtualisation: context.virtualisation(hostId),
      bootFirmware: (await checkImages(context, wanted))?.bootFirmware,
    },
  )
  checks.platform({ ...platform, guestType: wanted.guestType }, hostId)
  requireLevelFor(core.level, wanted)
  checks.disks({ ...wanted, ...platform }, buses)
  const nics = await chooseNics(context, wanted)
  if (wanted.folderId) await checks.folder(wanted.folderId)

  const { name, description, guestType, cpus, memoryMiB, autostart, bootOrder, tags } = wanted
  const config: VmConfig = {
    description,
    guestType,
    cpus,
    memoryMiB,
    ...presetGrowth(wanted),
    ...presetSecurity({ guestType, firmware: platform.firmware }),
    ...presetCpuModel(context.commonCpuLevel(), platform),
    ...HardwareOptions.strip().parse(wanted),
    ...platform,
    autostart,
    bootOrder,
    cdromImageId: wanted.cdromImageId,
    ...(wanted.driversImageId && { driversImageId: wanted.driversImageId }),
    disks: [],
    nics,
    tags,
    ...newIdentity(wanted),
    ...(wanted.folderId && { folderId: wanted.folderId }),
    ...(wanted.cloudInit && {
      cloudInit: await storedCloudInit(context.driver, wanted.cloudInit, { name, isNew: true }),
    }),
  }
  const record = await records.create({ name, config, phase: 'creating', hostId })
  core.events.resource('vms', record.id, 'created')
  const steps = planCreate(name, wanted, newId)
  try {
    const task = await context.task('vm.create', `Create virtual machine ${name}`, record, by, async task => {
      if (by.because !== undefined) task.log(by.because)
      try {
        await bringMedia(tools, record, task)
        await runSteps(tools, record.id, steps, task)
      } catch (error) {
        await undoCreate(context, record.id, task)
        throw error
      } finally {
        await context.observer.refresh(record.id).catch(() => {})
      }
    })
    return { task, vmId: record.id }
  } catch (error) {
    await records.delete(record.id)
    context.forget(record.id)
    throw error
  }
}

/** Undoes a creation that did not reach the phase `ready`, also after the service was killed. */
export async function undoCreate(context: VmContext, id: string, task: TaskContext): Promise<void> {
  if (context.records.find(id)?.phase !== 'creating') return
  // The task may have been cancelled; the cleanup is not.
  await runSteps(context.tools, id, planUndoCreate(), { ...task, signal: new AbortController().signal })
  context.forget(id)
}

/** Checks all images, and returns the one that the VM boots from: a copied disk, or else the CD. */
async function checkImages(
  { checks }: VmContext,
  { disks, cdromImageId, driversImageId }: VmCreate,
): Promise<Medium | undefined> {
  const images: Medium[] = []
  for (const { poolId, imageId, sizeGiB, provisioning } of disks) {
    await checks.pool(poolId, provisioning)
    if (imageId !== null) images.push(await checks.diskImage(imageId, sizeGiB))
  }
  if (cdromImageId !== null) images.push(await checks.iso(cdromImageId))
  if (driversImageId) await checks.iso(driversImageId)
  return images[0]
}

async function chooseNics({ checks }: VmContext, wanted: VmCreate): Promise<VmConfig['nics']> {
  const nics: VmConfig['nics'] = []
  for (const { networkId, model, mac = newMac() } of wanted.nics) {
    await checks.network(networkId)
    checks.mac(
      mac,
      nics.map(nic => nic.mac),
    )
    nics.push({ id: newId(), networkId, mac, ...storedModel(model) })
  }
  return nics
}

/**
 * Deletes a VM that is off, with the volumes of its disks unless they are to be kept. When its creation failed,
 * everything is deleted.
 */
export async function deleteVm(
  context: VmContext,
  record: StoredVm,
  deleteVolumes: boolean,
  by: Requestor,
): Promise<Task> {
  context.assertCan('delete', record)
  if (deleteVolumes && record.phase === 'ready') await refuseOriginal(context, record)
  const run = async (task: TaskContext) => {
    if (record.phase === 'creating') return await undoCreate(context, record.id, task)
    await runSteps(context.tools, record.id, planDelete(record.config, deleteVolumes), task)
    context.forget(record.id)
  }
  const title = `Delete virtual machine ${record.name}`
  return await context.task('vm.delete', title, record, by, run, { cancellable: false })
}

/** Finishes a deletion that was interrupted. */
export async function finishDelete(context: VmContext, record: StoredVm, task: TaskContext): Promise<void> {
  await runSteps(context.tools, record.id, planFinishDelete(record.config), task)
  context.forget(record.id)
}

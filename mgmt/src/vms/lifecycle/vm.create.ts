import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { allOf, type Step } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { HardwareOptions } from '../../model/hardware/hardware.schema.ts'
import { withoutCeiling } from '../../model/hardware/lowest-limits.rules.ts'
import { type Platform, presetGrowth, presetPlatform, presetSecurity } from '../../model/hardware/presets.rules.ts'
import type { VmConfig, VmCreate, VmPreview } from '../../model/vms/vm.schema.ts'
import { poolKind } from '../../storage/storage.kind.ts'
import { storedCloudInit } from '../cloud-init/cloud-init.ts'
import type { Medium } from '../context/vm.checks.ts'
import { DISPUTED, IN_DISPUTE } from '../context/vm.locks.ts'
import { bringMedia } from '../context/vm.media.ts'
import { answersForInstallation, refuseFaultyDrivers } from '../customisation/windows/answers.rules.ts'
import { ownDisks } from '../devices/attached.rules.ts'
import { checkNames, checkNewDisk, newNic } from '../devices/device-config.ts'
import { whyUefiCannotBoot } from '../devices/devices.rules.ts'
import { newIdentity } from '../devices/identity.ts'
import { SYNC_CLOCK } from '../hardware/vm.settings.ts'
import { checkStart, type StartCheckContext } from '../power/start-check.ts'
import { withCpuCeiling, withDiskCeiling } from '../restrictions/ceilings.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { StoredVm, VmRecords } from '../vm.store.ts'
import { shownConfig, shownVolume } from '../vm.view.ts'
import { resolveCloudImage, withImage } from './vm.cloud-image.ts'
import { withDefaultPools } from './vm.default-pool.ts'
import { joiningGroupsOf } from './vm.groups.ts'
import { forPreview } from './vm.level.ts'
import { refuseOriginal } from './vm.original.ts'
import { planCreate, planDelete, planFinishDelete, planUndoCreate } from './vm.plan.ts'
import { amountsOfVm, newStorageGiB } from './vm.quota.ts'
import { runSteps } from './vm.steps.ts'

type Context = VmBasics & Pick<VmContext, 'checks' | 'virtualisation' | 'presets' | 'forget' | 'assertCan' | 'task'>

const existingVolumes = ({ disks }: VmCreate): string[] => disks.flatMap(disk => disk.volumeId ?? [])

/** The firmware and the virtualisation with which the host can boot `medium`. */
function platformFor(context: Context, wanted: VmCreate, hostId: string, medium: Medium | undefined): Platform {
  const { guestType } = wanted
  const needsBios = whyUefiCannotBoot({ ...wanted, firmware: 'uefi' }, wanted.disks[0]?.bus) !== undefined
  const platform = presetPlatform(
    { ...wanted, firmware: wanted.firmware ?? (needsBios ? 'bios' : undefined) },
    { guestType, virtualisation: context.virtualisation(hostId), bootFirmware: medium?.bootFirmware },
  )
  context.checks.platform({ ...platform, guestType }, hostId)
  return platform
}

/** Downloads the cloud image of a new VM, if it has one. Its size and its firmware are only known then. */
async function afterDownload(context: Context, vm: StoredVm, wanted: VmCreate, by: Requestor, task: TaskContext) {
  if (wanted.cloudImage === undefined) return wanted
  const imageId = await context.tools.storage.cloudImages.obtain(wanted.cloudImage, wanted, by, task)
  const image = await context.checks.diskImage(imageId, wanted.disks[0]?.sizeGiB ?? 0)
  const platform = platformFor(context, wanted, vm.hostId, image)
  await context.records.update(vm.id, ({ config }) => ({ config: { ...config, ...platform } }))
  return withImage(wanted, imageId)
}

/** Validates a request, and returns the config of the new VM. Its disks are added later, one by one. */
async function newConfig(context: Context, wanted: VmCreate) {
  const { core, checks } = context
  if (wanted.template && wanted.start)
    throw new ApiError('invalid_request', 'A template cannot be started.', { details: { field: 'start' } })
  checkNames('disk', wanted.disks)
  checkNames('network adapter', wanted.nics)
  const hostId = wanted.hostId ?? core.hostId
  checks.host(hostId)
  const buses = wanted.disks.map(disk => disk.bus)
  const platform = platformFor(context, wanted, hostId, await checkMedia(context, wanted))
  const presets = (await context.presets())({ ...wanted, ...platform })
  checks.cpuLayout(wanted, hostId)
  checks.memory(wanted)
  checks.disks({ ...wanted, ...platform }, buses)
  const nics: VmConfig['nics'] = []
  for (const { networkId } of wanted.nics)
    await context.checks.network(networkId, { vmId: '', projectId: wanted.projectId, tags: wanted.tags })
  for (const nic of wanted.nics) nics.push(await newNic(context, wanted, nic, nics))
  if (wanted.folderId) await checks.folder(wanted.folderId)

  const { name, description, guestType, cpus, memoryMiB, autostart, bootOrder, tags } = wanted
  const config: VmConfig = {
    description,
    guestType,
    cpus,
    memoryMiB,
    ...(wanted.minMemoryMiB && { minMemoryMiB: wanted.minMemoryMiB }),
    ...presetGrowth(wanted),
    ...presetSecurity({ guestType, firmware: platform.firmware }),
    ...presets,
    ...HardwareOptions.strip().parse(wanted),
    ...platform,
    autostart,
    bootOrder,
    cdromImageId: wanted.cdromImageId,
    ...(wanted.driversImageId && { driversImageId: wanted.driversImageId }),
    disks: [],
    nics,
    tags,
    ...(wanted.template && { template: true }),
    ...(wanted.protected && { protected: true }),
    ...(wanted.startOrder && { startOrder: wanted.startOrder }),
    ...(wanted.restartElsewhere === false && { restartElsewhere: false }),
    ...(wanted.syncClock === false && { syncClock: false }),
    ...newIdentity(wanted),
    ...(wanted.folderId && { folderId: wanted.folderId }),
    ...(wanted.resourcePoolId && { resourcePoolId: wanted.resourcePoolId }),
    ...(wanted.cloudInit && {
      cloudInit: await storedCloudInit(context, wanted.cloudInit, { ...wanted, name, isNew: true }),
    }),
  }
  if (wanted.syncClock === false) core.level.require(5, SYNC_CLOCK)
  await checks.staticAddresses({ projectId: wanted.projectId, configs: [config] })
  if (wanted.windows && wanted.driversImageId) refuseFaultyDrivers(await checks.iso(wanted.driversImageId))
  await checkQuota(core.store, wanted, amountsOfVm(config, wanted.disks.map(newStorageGiB)))
  return { hostId, config, answers: wanted.windows && answersForInstallation(wanted.windows, wanted, config) }
}

/** High availability protects a VM only if other hosts have all its disks. */
async function hasSharedDisks({ core, tools }: Context, { disks }: VmCreate): Promise<boolean> {
  const shared = (await readKind(core.store, poolKind).list()).filter(pool => pool.config.shared)
  const poolIds = disks.map(disk => (disk.volumeId ? tools.storage.describeVolume(disk.volumeId) : disk)?.poolId)
  return poolIds.every(poolId => shared.some(({ id }) => id === poolId))
}

/** The VM that `createVm` would create. Throws what that would throw before it starts its task, and what its start would. */
export async function previewVm(context: Context & StartCheckContext, request: VmCreate): Promise<VmPreview> {
  const wanted = await withDefaultPools(context, await resolveCloudImage(forPreview(context), request))
  const { storage } = context.tools
  const { hostId, config } = await newConfig(forPreview(context), wanted)
  context.checks.name(wanted)
  await context.checks.unreservedName(wanted)
  if (wanted.start) {
    const planned = (await hasSharedDisks(context, wanted)) ? config : { ...config, restartElsewhere: false }
    await checkStart(
      context,
      { name: wanted.name, projectId: wanted.projectId, hostId, config: planned },
      { reason: 'user' },
    )
  }
  const { generationId: _, ...shown } = shownConfig(config, { observed: undefined, volumeOf: () => undefined })
  const disks = wanted.disks.map(
    async ({ id: _id, serial: _serial, attached: _attached, imageId, sourceImageId, ...disk }) => {
      if (disk.volumeId === undefined)
        return {
          provisioning: 'thin' as const,
          limits: {},
          ...disk,
          sourceImageId: sourceImageId ?? imageId ?? undefined,
        }
      const volume = storage.describeVolume(disk.volumeId)
      const { limits = {} } = await storage.volumeForVm(disk.volumeId)
      return { limits: withoutCeiling(limits), ...disk, attached: true, ...(volume && shownVolume(volume)) }
    },
  )
  const nics = shown.nics.map(({ id: _id, ...nic }, index) => ({ ...nic, mac: wanted.nics[index]?.mac }))
  return { name: wanted.name, hostId, config: { ...shown, disks: await Promise.all(disks), nics } }
}

/**
 * Creates a VM: its record at once, in the phase `creating`, everything else in a task. Throws `invalid_request` for
 * impossible settings and `name_taken`, before anything is changed.
 */
export async function createVm(
  context: Context,
  request: VmCreate,
  by: Requestor,
): Promise<{ task: Task; vmId: string }> {
  const wanted = await withDefaultPools(context, await resolveCloudImage(context, request))
  const { tools } = context
  const { name, projectId } = wanted
  // Locked too: two VMs that request one volume at the same time must not both get it.
  const spec = { kind: 'vm.create', title: `Create virtual machine ${name}`, by, volumeIds: existingVolumes(wanted) }
  const { hostId, config, answers } = await newConfig(context, wanted)
  const hasCeilings = !by.isMember
  const disks = hasCeilings ? wanted.disks.map(withDiskCeiling) : wanted.disks
  const fields = { name, projectId, hostId, config: hasCeilings ? withCpuCeiling(config) : config }
  const together = () => context.checks.staticAddresses({ projectId, configs: [config] })
  return await buildVm(context, fields, { ...spec, together }, async (vm, task) => {
    if (by.because !== undefined) task.log(by.because)
    if (answers) await tools.windowsSetups.put(vm.id, { answers })
    await bringMedia(tools, vm, task)
    const complete = await afterDownload(context, vm, { ...wanted, disks }, by, task)
    await runSteps(tools, vm.id, planCreate(name, complete, newId), task)
  })
}

/** Creates the record of a VM, and runs `build` in a task. The VM is removed unless it is `ready` at the end. */
export async function buildVm(
  context: Context,
  fields: Omit<Parameters<VmRecords['create']>[0], 'phase'>,
  {
    kind,
    title,
    by,
    sourceId,
    together = () => ({}),
    ...locked
  }: {
    kind: string
    title: string
    by: Requestor
    /** The VM that it is a copy of, whose security groups it joins. */
    sourceId?: string | undefined
    /** A further part of the commit that creates its record. */
    together?: Step
    volumeIds?: string[]
    more?: ResourceRef[]
  },
  build: (vm: StoredVm, task: TaskContext) => Promise<void>,
): Promise<{ task: Task; vmId: string }> {
  const { core, records, observer } = context
  const record = { ...fields, id: fields.id ?? newId(), phase: 'creating' } as const
  await context.checks.unreservedName(record)
  const steps = sourceId ? [together, joiningGroupsOf(core, sourceId, record)] : [together]
  const vm = await records.create(record, { together: allOf(steps) })
  core.events.resource('vms', vm.id, 'created')
  const run = async (task: TaskContext) => {
    try {
      await build(vm, task)
    } finally {
      await undoCreate(context, vm.id, task).finally(() => observer.refresh(vm.id).catch(() => {}))
    }
  }
  try {
    return { task: await context.task(kind, title, vm, by, run, { ...locked, verbs: [] }), vmId: vm.id }
  } catch (error) {
    await records.delete(vm.id)
    context.forget(vm.id)
    throw error
  }
}

/** Undoes a creation that did not reach the phase `ready`, also after the service was killed. */
export async function undoCreate(
  context: Pick<VmContext, 'records' | 'tools' | 'forget'>,
  id: string,
  task: TaskContext,
): Promise<void> {
  if (context.records.find(id)?.phase !== 'creating') return
  // The task may have been cancelled; the cleanup is not.
  await runSteps(context.tools, id, planUndoCreate(), { ...task, signal: new AbortController().signal })
  context.forget(id)
}

/** The image that an existing volume was copied from, unless that is gone. Its system still needs the same firmware. */
async function originOf({ tools: { storage } }: Pick<VmContext, 'tools'>, volumeId: string | undefined) {
  const imageId = volumeId && storage.describeVolume(volumeId)?.sourceImageId
  if (!imageId) return undefined
  return await storage.describeImage(imageId).catch(error => {
    if (error instanceof ApiError) return undefined
    throw error
  })
}

/** Checks disks and CDs, and returns the image that the VM boots from: that of a disk, or else the CD. */
async function checkMedia(context: Pick<VmContext, 'checks' | 'tools'>, wanted: VmCreate): Promise<Medium | undefined> {
  const { disks, cdromImageId, driversImageId } = wanted
  const volumeIds = existingVolumes(wanted)
  if (new Set(volumeIds).size < volumeIds.length)
    throw new ApiError('invalid_request', 'A volume can be attached only once.', { details: { field: 'volumeId' } })
  const images: (Medium | undefined)[] = []
  for (const disk of disks) images.push((await checkNewDisk(context, disk)) ?? (await originOf(context, disk.volumeId)))
  if (cdromImageId !== null) images.push(await context.checks.iso(cdromImageId))
  if (driversImageId) await context.checks.iso(driversImageId)
  return images.find(image => image !== undefined)
}

/** Throws what `deleteVm` would throw before it starts its task. */
export async function checkDelete(context: Context, record: StoredVm, deleteVolumes: boolean): Promise<void> {
  context.assertCan('delete', record)
  if (deleteVolumes && context.core.tasks.hasHold(record.id, DISPUTED)) throw new ApiError('illegal_state', IN_DISPUTE)
  if (!deleteVolumes || record.phase !== 'ready') return
  const disks = ownDisks(record.config.disks)
  await context.tools.storage.claims.check(disks.map(({ volumeId }) => volumeId))
  await refuseOriginal(context, record, disks)
}

/**
 * Deletes a VM that is off, with the volumes that were created for it unless they are to be kept. When its creation
 * failed, those are always deleted. `isFinal` is for what the service deletes on its own: that skips the recycle bin.
 */
export async function deleteVm(
  context: Context,
  record: StoredVm,
  deleteVolumes: boolean,
  by: Requestor,
  { isFinal = false } = {},
): Promise<Task> {
  await checkDelete(context, record, deleteVolumes)
  const run = async (task: TaskContext) => {
    if (record.phase === 'creating') return await undoCreate(context, record.id, task)
    await runSteps(context.tools, record.id, planDelete(record.config, deleteVolumes, isFinal ? undefined : by), task)
    context.forget(record.id)
  }
  const title = `Delete virtual machine ${record.name}`
  return await context.task('vm.delete', title, record, by, run, { verbs: ['delete'], cancellable: false })
}

/** Finishes a deletion that was interrupted. */
export async function finishDelete(
  context: Pick<VmContext, 'tools' | 'forget'>,
  record: StoredVm,
  task: TaskContext,
): Promise<void> {
  await runSteps(context.tools, record.id, planFinishDelete(record.config), task)
  context.forget(record.id)
}

import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import type { RecordChange } from '../../core/kinds/kind-store.ts'
import type { Step } from '../../core/kinds/transaction.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { usesIgnition } from '../../model/guest/raw-user-data.rules.ts'
import { HardwareOptions } from '../../model/hardware/hardware.schema.ts'
import { heldSizeOf } from '../../model/resource-pools/held-size.rules.ts'
import type { Vm, VmConfig, VmUpdate } from '../../model/vms/vm.schema.ts'
import { candidateOf } from '../../network/security/membership.rules.ts'
import { notingAdapters } from '../cloud-init/adapters.rules.ts'
import { storedCloudInit } from '../cloud-init/cloud-init.ts'
import { DRIVES, type Drive, isImageHere, mediaHere } from '../context/vm.media.ts'
import { changedDevices, checkChangedDevices, deviceVerbs, refuseChanged } from '../devices/device-config.ts'
import { busOf } from '../devices/devices.rules.ts'
import { SYNC_CLOCK, withSettings } from '../hardware/vm.settings.ts'
import { withConfig } from '../intent.rules.ts'
import type { MemoryOverride } from '../power/start.schema.ts'
import { keepCounting } from '../resource-pools/held-sizes.ts'
import { withCeilings } from '../restrictions/ceilings.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { VmVerb } from '../vm.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import { notingChange } from './vm.defining.ts'
import { forPreview } from './vm.level.ts'

type Context = VmBasics & Pick<VmContext, 'checks' | 'view' | 'presets' | 'assertCan' | 'edit'>
type UpdateContext = Context & Pick<VmContext, 'memory'>

const HARDWARE = [
  ...Object.keys(HardwareOptions.shape),
  'customisation',
  'cloudInit',
  'guestType',
  'cpus',
  'memoryMiB',
  'firmware',
  'hardwareVirtualisation',
  'bootOrder',
  'resourcePoolId',
  'driversImageId',
  'disks',
  'nics',
]

interface Changes {
  config: VmConfig
  name: string
  changed: Set<string>
}

/** The record after `update`, and the fields in which it differs. */
async function changesOf(context: Context, record: StoredVm, update: VmUpdate): Promise<Changes> {
  const {
    name = record.name,
    cloudInit,
    customisation,
    disks,
    nics,
    ...rest
  } = mediaHere(update, context.tools.storage)
  const { biosUuid, serialNumber, generationId, ...settings } = rest
  const shown = context.view(record).config
  const readOnly = { biosUuid, serialNumber, generationId, customisation: customisation ?? undefined }
  refuseChanged(shown, readOnly, 'Omit it, or send its current value.')
  const defined = context.observer.get(record.id)?.hardware
  const isWholeConfig = disks !== undefined || nics !== undefined
  const config: VmConfig = {
    ...withSettings(record.config, settings, { defined, presets: await context.presets(), isWholeConfig }),
    ...changedDevices(record.config, shown, { disks, nics }),
  }
  if (customisation === null) delete config.customisation
  if (cloudInit === null) delete config.cloudInit
  else if (cloudInit !== undefined)
    config.cloudInit = await storedCloudInit(
      context,
      cloudInit,
      { ...record, name, isNew: false },
      record.config.cloudInit,
    )
  const keys = Object.keys({ ...record.config, ...config }) as (keyof VmConfig)[]
  const changed = new Set<string>(keys.filter(key => !isDeepStrictEqual(config[key], record.config[key])))
  if (name !== record.name) changed.add('name')
  return { config, name, changed }
}

/** Those that need the VM to be off come first. Texts, tags, folder and autostart can always be changed. */
function verbsFor(before: VmConfig, changes: Changes): VmVerb[] {
  const { config, changed } = changes
  const verbs: VmVerb[] = []
  if (changed.has('template')) verbs.push('convert')
  // A running VM needs the file of its Ignition config again when it is migrated.
  if (removesCloudInit(changes) || (usesIgnition(before) && !usesIgnition(config))) verbs.push('removeCloudInit')
  if (HARDWARE.some(key => changed.has(key))) verbs.push(...deviceVerbs(before, config))
  if (changed.has('name')) verbs.push('rename')
  if (changed.has('cdromImageId')) verbs.push('changeMedia')
  return verbs
}

/** Inserts the images that this host has. Returns those that have to be copied first, and leaves their drives as they are. */
async function insertAvailable(
  { tools }: Pick<VmContext, 'tools'>,
  before: VmConfig,
  { config, changed }: Changes,
): Promise<{ [Key in Drive]?: string }> {
  const remote: { [Key in Drive]?: string } = {}
  for (const key of DRIVES) {
    const imageId = changed.has(key) ? config[key] : undefined
    if (!imageId) continue
    if (await isImageHere(imageId, tools.storage)) {
      config[key] = await tools.storage.bringImage(imageId)
      continue
    }
    remote[key] = imageId
    changed.delete(key)
    Object.assign(config, { [key]: before[key] })
  }
  return remote
}

const removesCloudInit = ({ config, changed }: Changes) => changed.has('cloudInit') && config.cloudInit === undefined

async function checkedChanges(context: Context, record: StoredVm, update: VmUpdate): Promise<Changes> {
  const changes = await changesOf(context, record, update)
  const { config, changed } = changes
  for (const verb of verbsFor(record.config, changes)) context.assertCan(verb, record)
  if (changed.has('guestType') && (await context.tools.windowsSetups.get(record.id))?.value.answers)
    throw new ApiError('illegal_state', 'Windows is not set up yet. Discard its answer file to change the guest OS.')
  if (['guestType', 'firmware', 'hardwareVirtualisation'].some(key => changed.has(key)))
    context.checks.platform(config, record.hostId)
  if (['cpus', 'sockets', 'numa', 'pinnedCpus'].some(key => changed.has(key)))
    context.checks.cpuLayout(config, record.hostId)
  context.checks.memory(config)
  if ((changed.has('cpus') || changed.has('memoryMiB')) && context.observer.get(record.id)?.live)
    await context.tools.gate.checkReservations({ ...record, config })
  if (changed.has('firmware') || changed.has('bootOrder')) context.checks.disks(config, config.disks.map(busOf))
  if (changed.has('cdromImageId') && config.cdromImageId !== null) await context.checks.iso(config.cdromImageId)
  if (changed.has('driversImageId') && config.driversImageId) await context.checks.iso(config.driversImageId)
  if (changes.name !== record.name) await context.checks.unreservedName({ ...record, name: changes.name })
  if (changed.has('folderId') && config.folderId) await context.checks.folder(config.folderId)
  if (changed.has('tags'))
    for (const { networkId } of config.nics) await context.checks.network(networkId, candidateOf({ ...record, config }))
  if (changed.has('syncClock')) context.core.level.require(5, SYNC_CLOCK)
  await checkChangedDevices(context, record, config)
  checkLoss({ changes: [withConfig(record.id, config)] })
  return changes
}

/** Checks and claims the memory that a change gives to a running VM. Call the returned function when it is stored. */
async function claimGrowth(
  { memory, observer }: UpdateContext,
  record: StoredVm,
  { config, changed }: Changes,
  { overridesLimit }: MemoryOverride,
): Promise<() => void> {
  if (!observer.get(record.id)?.live || !(changed.has('memoryMiB') || changed.has('minMemoryMiB'))) return () => {}
  const grown = { ...record, config }
  return await memory.claim(grown, { check: overridesLimit ? undefined : () => memory.check(grown) })
}

/** The VM with the config that `updateVm` would give it, and its current state. */
export async function previewUpdate(
  context: UpdateContext,
  record: StoredVm,
  update: VmUpdate,
  override: MemoryOverride = {},
): Promise<Vm> {
  const changes = await checkedChanges(forPreview(context), record, update)
  const { name, config } = changes
  const release = await claimGrowth(context, record, changes, override)
  release()
  context.checks.name({ ...record, name })
  return { ...context.view({ ...record, name, config }), state: context.view(record).state }
}

/**
 * Changes the config of a VM that had `revision` when the client read it. Returns the images for its CD drives that only
 * other hosts have: they are not inserted yet. Throws `etag_mismatch`, `illegal_state`.
 */
export async function updateVm(
  context: UpdateContext,
  record: StoredVm,
  update: VmUpdate,
  revision: number,
  by: Requestor & MemoryOverride,
): Promise<{ [Key in Drive]?: string }> {
  const changes = await checkedChanges(context, record, update)
  const { name, changed } = changes
  const remote = await insertAvailable(context, record.config, changes)
  const config = !by.isMember ? withCeilings(record.config, changes.config) : changes.config
  const verbs = verbsFor(record.config, changes)
  const store = async () => {
    if (verbs.length === 0) return await context.records.update(record.id, { config }, revision)
    if (changed.has('cpus') || changed.has('memoryMiB'))
      await keepCounting(context.core, record.id, heldSizeOf(config, (await context.observer.refresh(record.id))?.live))
    if (removesCloudInit(changes)) await removeSeed(context, record)
    return await redefine(context, record, { name, config }, revision, changed.has('cdromImageId'))
  }
  const release = await claimGrowth(context, record, changes, by)
  try {
    await context.edit(record.id, verbs, 'its settings are being changed', store)
  } finally {
    release()
  }
  return remote
}

/**
 * Runs before the record changes: while the record has cloud-init, the next start restores the CD. In the opposite
 * order, a crash would leave the CD and its secrets behind.
 */
async function removeSeed({ driver, tools }: Pick<VmContext, 'driver' | 'tools'>, record: StoredVm): Promise<void> {
  const { cloudInit: _, ...config } = record.config
  await driver.define({ ...(await tools.specOf(record)), config, removeSeed: true })
}

/**
 * Writes a change to the record and updates the definition, and the medium in the drive of a running VM. When the
 * hypervisor refuses, the record and the medium are restored. The change is then applied to a running VM as far as
 * possible; the rest is pending until it is restarted.
 */
export const redefine = (context: Context, record: StoredVm, ...change: Change): Promise<StoredVm> =>
  notingChange(context.core, record.id, () => storeAndDefine(context, record, ...change))

/** Changes stored settings of cloud-init that no request names. */
export const editCloudInit = (context: Context, id: string, change: Partial<StoredCloudInit>): Promise<StoredVm> =>
  context.edit(id, ['editHardware'], 'its cloud-init settings are being changed', () =>
    redefine(context, context.records.known(id), ({ config }) => ({
      config: { ...config, ...(config.cloudInit && { cloudInit: { ...config.cloudInit, ...change } }) },
    })),
  )

type Change = [
  change: RecordChange<VmConfig> | ((current: StoredVm) => RecordChange<VmConfig>),
  revision?: number,
  isMediaChange?: boolean,
]

async function storeAndDefine(
  context: Context,
  record: StoredVm,
  ...[change, revision, isMediaChange = false]: Change
): Promise<StoredVm> {
  const { core, records, driver, tools, observer } = context
  const { power } = context.view(record).state
  const changeMedia = async (path: string | null) => {
    if (isMediaChange && (power === 'running' || power === 'paused')) await driver.changeMedia(record.id, path)
  }
  let claiming: Step = () => ({})
  const noting = (current: StoredVm) => {
    const next = typeof change === 'function' ? change(current) : change
    const { projectId, config: before } = current
    claiming = () =>
      context.checks.staticAddresses({ projectId, configs: [next.config ?? before], before, isRestored: true })
    return next.config
      ? { ...next, config: notingAdapters(current.config, next.config, new Date().toISOString()) }
      : next
  }
  const updated = await records.update(record.id, noting, revision, { together: () => claiming() })
  try {
    const spec = await tools.specOf(updated)
    await changeMedia(spec.cdromPath)
    await driver.define(spec)
  } catch (error) {
    await records.update(record.id, { name: record.name, config: record.config }, undefined, { ignoresLimits: true })
    const restore = async () => changeMedia((await tools.specOf(record)).cdromPath)
    await restore().catch(cause => core.log.error({ err: cause, vm: record.id }, 'rollback failed'))
    throw error
  }
  if (power === 'running' || power === 'paused') await adjust(context, updated)
  await observer.refresh(record.id).catch(() => {})
  return updated
}

/** Applies the settings to a running VM as far as possible. */
export async function adjust(
  { core, driver, tools }: Pick<VmContext, 'core' | 'driver' | 'tools'>,
  vm: StoredVm,
): Promise<void> {
  try {
    for (const reason of await driver.adjust(await tools.specOf(vm)))
      core.log.info({ err: reason, vm: vm.name }, 'a change waits for a restart')
  } catch (error) {
    core.log.warn({ err: error, vm: vm.name }, 'the running VM could not be changed; that waits for a restart')
  }
}

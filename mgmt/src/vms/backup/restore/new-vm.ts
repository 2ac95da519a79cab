import type { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import type { ResourceRef } from '../../../core/api/common.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { isSameProject } from '../../../core/api/project-id.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import type { Step } from '../../../core/kinds/transaction.ts'
import { newId } from '../../../core/lib/id.ts'
import { checkQuota } from '../../../core/quotas/within-quota.ts'
import type { Task } from '../../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { VmConfig } from '../../../model/vms/vm.schema.ts'
import { volumeKind } from '../../../storage/storage.kind.ts'
import { unpackFirmware } from '../../context/firmware.ts'
import { withOwnIdentity } from '../../devices/identity.ts'
import { alias } from '../../domain-xml/spec.ts'
import type { Layout } from '../../layout/layout.schema.ts'
import { buildVm } from '../../lifecycle/vm.create.ts'
import { amountsOfVm } from '../../lifecycle/vm.quota.ts'
import { type Caller, settingsToCopy } from '../../restrictions/restrictions.ts'
import type { StoredVm } from '../../vm.store.ts'
import type { BackupContext } from '../backup.context.ts'
import { type Contents, exclusionNotes } from '../contents.rules.ts'
import { projectFor, refuseTemplateStart, settingsFor } from './settings.ts'
import { type PlannedDisk, planDisks } from './volumes.ts'

export interface NewVm {
  record: Pick<StoredVm, 'id' | 'name' | 'projectId' | 'hostId' | 'config'>
  isCopy: boolean
  /** The ids that its adapters have in the backup. */
  formerNicIds: string[]
  disks: PlannedDisk[]
  layout: Layout | undefined
  firmware: Contents['firmware']
  notes: string[]
}

/** The ids of adapters name switch ports, so they are new. Their addresses stay, and with them the guest's names for them. */
export function withNewNics(
  config: VmConfig,
  layout: Layout | undefined,
): { config: VmConfig; layout: Layout | undefined } {
  const aliases = new Map<string, string>()
  const nics = config.nics.map(nic => {
    const id = newId()
    aliases.set(alias.nic(nic.id), alias.nic(id))
    return { ...nic, id }
  })
  const devices = Object.entries(layout?.devices ?? {}).map(([name, place]) => [aliases.get(name) ?? name, place])
  return { config: { ...config, nics }, layout: layout && { ...layout, devices: Object.fromEntries(devices) } }
}

/** Unless the request says which, a VM takes over from a source that is not in this installation, and is otherwise a copy. */
export async function planNewVm(
  context: BackupContext,
  stored: Contents,
  wanted: VmRestore,
  by: Caller,
  chosenProjectId?: string,
): Promise<NewVm> {
  const { core, records, checks, driver } = context
  const { name = stored.name, hostId = core.hostId } = wanted
  checks.host(hostId)
  const projectId = chosenProjectId ?? (await projectFor(context, stored))
  const original = [records.find(stored.id)].find(vm => vm && isSameProject(vm, { projectId }))
  const contents = {
    ...stored,
    config: await settingsToCopy(core.store, { projectId, config: stored.config }, original, by),
  }
  checks.name({ name, projectId })
  await checks.unreservedName({ id: stored.id, name, projectId })
  refuseTemplateStart(contents.config, wanted)
  const biosUuid = contents.config.biosUuid ?? contents.id
  const source = [...records.complete()].find(vm => vm.id === contents.id || vm.config.biosUuid === biosUuid)
  if (source !== undefined && wanted.identity === 'takeover') {
    const message = `"${source.name}" still has the identity of this VM. Delete it first, or restore a copy.`
    throw new ApiError('in_use', message, { details: { field: 'identity' } })
  }
  const isCopy = source !== undefined || wanted.identity === 'copy'
  const { config, notes } = await settingsFor(context, contents, wanted, { hostId, isCopy })
  if (!isCopy) notes.push('The VM takes over the identity of its source, which must stay off if it still exists')
  notes.push(...exclusionNotes(contents, 'the VM lacks it'))
  const disks = await planDisks(context, contents, wanted, by, original?.config.disks)
  const formerNicIds = config.nics.map(({ id }) => id)
  const common = { isCopy, formerNicIds, firmware: contents.firmware, notes }
  if (isCopy) {
    const { protected: _, ...copy } = withOwnIdentity(config)
    const own = withNewNics({ ...copy, autostart: false }, contents.layout)
    const record = { id: newId(), name, projectId, hostId, config: own.config }
    return { ...common, layout: own.layout, record, disks: disks.map(disk => ({ ...disk, name: undefined })) }
  }
  if ((await driver.get(contents.id)) !== undefined) {
    const message =
      'This host still has a definition with the ID of this VM. Try again in a minute, or choose another host.'
    throw new ApiError('in_use', message, { details: { field: 'identity' } })
  }
  const isPortTaken = [...records.complete()].some(vm => vm.config.nics.some(({ id }) => formerNicIds.includes(id)))
  const own = isPortTaken ? withNewNics(config, contents.layout) : { config, layout: contents.layout }
  return {
    ...common,
    disks,
    layout: own.layout,
    record: { id: contents.id, name, projectId, hostId, config: own.config },
  }
}

export async function checkNewQuota({ core }: BackupContext, { record, disks }: NewVm): Promise<void> {
  const sizesGiB = disks.map(disk => disk.sizeBytes / 2 ** 30)
  await checkQuota(core.store, record, amountsOfVm(record.config, sizesGiB))
}

/** Undoing a creation deletes all volumes that were created for that id, also those that were kept of the source. */
async function disownKeptVolumes({ core, tools, records }: BackupContext, vmId: string): Promise<void> {
  for (const id of await tools.storage.volumesOwnedBy(vmId))
    if (records.find(vmId) === undefined)
      await openKind(core, volumeKind).update(id, { owner: null }, undefined, { ofAnyHost: true, ignoresLimits: true })
}

/** Creates the record, and starts the task that completes the VM. Unless that makes it `ready`, it is deleted again. */
export async function createInTask(
  context: BackupContext,
  plan: NewVm,
  spec: { kind: string; title: string; by: Requestor; more?: ResourceRef[]; together?: Step },
  complete: (vm: StoredVm, task: TaskContext) => Promise<void>,
): Promise<{ task: Task; vmId: string }> {
  await checkNewQuota(context, plan)
  if (!plan.isCopy) await disownKeptVolumes(context, plan.record.id)
  return await buildVm(context, plan.record, spec, async (vm, task) => {
    for (const note of plan.notes) task.log(note)
    await complete(vm, task)
  })
}

/** Defines the VM, whose volumes exist. */
export async function defineNewVm({ records, driver, tools }: BackupContext, plan: NewVm): Promise<StoredVm> {
  const disks = plan.disks.map(({ disk }) => disk)
  const vm = await records.update(plan.record.id, ({ config }) => ({ config: { ...config, disks } }))
  await driver.define({ ...(await tools.specOf(vm)), layout: plan.layout }, { isNew: true })
  await unpackFirmware({ driver, layers: tools.storage.layers }, vm.id, plan.firmware)
  return vm
}

import { deletedRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { inProjectOf, isSameProject, projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { type Step, transact } from '../../core/kinds/transaction.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { networksOf, withNetworks } from '../../model/guest/networks.rules.ts'
import { migrationRecord } from '../../model/vms/migration.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { type BinEntry, binKind } from '../../storage/bin/bin.kind.ts'
import type { DeletedItemRestore } from '../../storage/bin/bin.schema.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import type { Manifest } from '../backup/contents.rules.ts'
import { planFolder, planGroups } from '../backup/restore/belongings.ts'
import { networkFor, passes, projectFor, settingsFor } from '../backup/restore/settings.ts'
import { notingAdapters } from '../cloud-init/adapters.rules.ts'
import { withoutAddresses } from '../devices/device-config.ts'
import { layoutRecord } from '../layout/layouts.ts'
import { joiningGroups } from '../lifecycle/vm.groups.ts'
import { amountsOfVm } from '../lifecycle/vm.quota.ts'
import { encode } from '../migration/compatibility.ts'
import { planAddresses } from './addresses.ts'
import { type BinContext, type PlannedUndo, titleOf } from './bin.context.ts'
import { type SavedVm, savedVmRecord } from './bin.kind.ts'

/** The VM comes back in one commit, as if it had been migrated here. So a crash or a failover finishes it in the same way. */

async function refuseTakenIdentity({ core, records }: BinContext, { id, name, config }: Manifest): Promise<void> {
  const holder = core.tasks.holder(id)
  // The entry exists from the first step of the deletion on.
  if (holder?.kind === 'vm.delete') await core.tasks.wait(holder.id)
  const other = [...records.complete()].find(vm => vm.id === id || vm.config.biosUuid === (config.biosUuid ?? id))
  if (other === undefined) return
  if (other.phase === 'deleting')
    throw new ApiError(
      'illegal_state',
      `The deletion of "${name}" has not finished. Try again when its host is online.`,
    )
  throw new ApiError('in_use', `"${other.name}" has the identity of this VM, from a backup. Delete it first.`)
}

/** The settings without disks, adapted to what has changed since. */
async function settingsOf(context: BinContext, manifest: Manifest, { newAddresses }: DeletedItemRestore) {
  const { checks, core } = context
  const notes: string[] = []
  const omitted: { id: string; networkId: null }[] = []
  const refuse = (cause: unknown): never => {
    if (!(cause instanceof ApiError)) throw cause
    const message = `${cause.message.replace(/ Choose another.*/, '')} Remove it there, or restore the VM with new addresses.`
    throw new ApiError('in_use', message, { details: { field: 'newAddresses' }, cause })
  }
  for (const { id, mac, networkId } of manifest.config.nics) {
    if ((await networkFor(context, manifest, networkId)) === null) {
      omitted.push({ id, networkId: null })
      notes.push(`The network ${manifest.networks[networkId] ?? networkId} is gone, so the VM lacks the adapter ${mac}`)
    } else if (!newAddresses) await Promise.try(checks.mac, mac, []).catch(refuse)
  }
  const adapted = await settingsFor(context, manifest, { nics: omitted }, { hostId: core.hostId, isCopy: false })
  const vm = { projectId: manifest.projectId, nics: adapted.config.nics }
  const nics: VmConfig['nics'] = []
  for (const nic of vm.nics) {
    if (!newAddresses) await Promise.try(checks.addresses, nic, vm).catch(refuse)
    const isFree = await passes(() => checks.addresses(nic, vm))
    if (!isFree) notes.push(`An address of the adapter ${nic.mac} is taken, so it gets a new one`)
    nics.push(isFree ? nic : withoutAddresses(nic))
  }
  const config = { ...adapted.config, nics }
  for (const [index, { mac }] of nics.entries()) {
    const { cloudInit } = config
    if (cloudInit === undefined) break
    const networks = networksOf(cloudInit)
    const alone = withNetworks(
      cloudInit,
      networks.map((each, at) => (at === index ? each : null)),
    )
    const check = () => checks.staticAddresses({ ...vm, configs: [{ ...config, cloudInit: alone }], isRestored: true })
    if (!newAddresses) await check().catch(refuse)
    else if (!(await passes(check))) {
      notes.push(`The static address of the adapter ${mac} is taken, so it uses DHCP`)
      config.cloudInit = withNetworks(cloudInit, networks.with(index, null))
    }
  }
  // Its disks have not gone back in time, so its guest need not react.
  const { generationId } = manifest.config
  return {
    config: notingAdapters(adapted.config, { ...config, generationId }, new Date().toISOString()),
    notes: [...notes, ...adapted.notes],
  }
}

/** Terraform deletes some volumes after their VM, so those have entries of their own. */
function entriesOf({ tools }: BinContext, entry: BinEntry, volumeIds: readonly string[]): BinEntry[] {
  const isPart = ({ phase, config }: BinEntry) =>
    phase === 'ready' &&
    config.type === 'volume' &&
    volumeIds.includes(config.resourceId) &&
    isSameProject(config, entry.config)
  return [entry, ...tools.storage.bin.all().filter(isPart)]
}

/** Whether a volume that the deletion has kept can be a disk of the VM again. */
export async function isStillFree(context: BinContext, volumeId: string, owner: Manifest): Promise<boolean> {
  const { core, checks } = context
  const volume = await readKind(core.store, volumeKind).get(volumeId)
  const isOurs = volume !== undefined && core.owns(volume) && isSameProject(volume, owner)
  return isOurs && (await passes(() => checks.volume(volumeId)))
}

export const missingDisk = ({ excludedDisks }: Manifest, diskId: string): string =>
  `The volume ${excludedDisks?.find(({ id }) => id === diskId)?.name ?? diskId} is gone or in use, so the VM lacks that disk`

async function planBelongings({ belongings }: BinContext, vmId: string, saved: SavedVm) {
  const plans = [...belongings].flatMap(([name, { restoring }]) =>
    saved.belongings[name] === undefined ? [] : restoring(vmId, saved.belongings[name]),
  )
  return await Promise.all(plans)
}

export async function planVm(
  context: BinContext,
  entry: BinEntry,
  saved: SavedVm,
  wanted: DeletedItemRestore,
  by: Requestor,
): Promise<PlannedUndo> {
  const { core, checks, records, tools, snapshots } = context
  const { store, hostId } = core
  const projectId = await projectFor(context, saved.manifest)
  const manifest = { ...saved.manifest, projectId: inProjectOf({ projectId }).projectId }
  const { id, config: former } = manifest
  const { name = manifest.name } = wanted
  checks.host(hostId)
  await refuseTakenIdentity(context, manifest)
  checks.name({ name, projectId })
  await checks.unreservedName({ id, name, projectId })

  const entries = entriesOf(
    context,
    entry,
    former.disks.map(({ volumeId }) => volumeId),
  )
  const volumes = await tools.storage.bin.returning(entries, { projectId })
  const isAvailable = async (volumeId: string) =>
    volumes.names.has(volumeId) || (await isStillFree(context, volumeId, manifest))
  const disks: VmConfig['disks'] = []
  for (const disk of former.disks) if (await isAvailable(disk.volumeId)) disks.push(disk)
  const moved = await snapshots.moving(entry.id, id, isAvailable)

  const settings = await settingsOf(context, manifest, wanted)
  const adapted = { id, name, ...inProjectOf({ projectId }), hostId, config: { ...settings.config, disks } }
  const { folderId, ...folder } = await planFolder(context, manifest, { record: adapted, isCopy: false }, by)
  const record = { ...adapted, config: { ...adapted.config, ...(folderId && { folderId }) } }
  const groups = await planGroups(context, manifest, { record })
  const addresses = await planAddresses(context, record, saved.addresses)
  const belongings = await planBelongings(context, id, saved)
  const amounts = { ...amountsOfVm(record.config), snapshots: moved.count }
  const storageGiB = entries
    .flatMap(({ config }) => config.volumes)
    .reduce((sum, each) => sum + each.sizeBytes / 2 ** 30, 0)
  await checkQuota(store, record, { ...amounts, storageGiB })
  checkLoss({ losses: groups.losses })

  const lostSnapshots = saved.snapshotCount - moved.count
  const differences = [
    ...(isSameProject(saved.manifest, record) ? [] : ['Its project is gone, so it is in the default project']),
    ...former.disks.filter(disk => !disks.includes(disk)).map(disk => missingDisk(manifest, disk.id)),
    ...(lostSnapshots > 0 ? [`${lostSnapshots} of its snapshots contained a volume that is gone or has moved`] : []),
    ...(saved.firmware ? [] : ['It gets new UEFI variables and a new TPM']),
    ...[volumes.renamed, settings.notes, folder.notes, groups.notes, addresses.notes].flat(),
    ...belongings.flatMap(({ notes }) => notes),
  ]
  const hostState = { ...saved.firmware, schedule: manifest.origin?.snapshotSchedule }
  const arrival = {
    phase: 'defining',
    hostId,
    sourceName: 'the recycle bin',
    hostState,
    start: false,
    afterFailure: false,
  } as const
  const steps: Step[] = [
    volumes.step,
    moved.step,
    openKind(core, vmKind).creating({ ...record, phase: 'ready', createdAt: saved.createdAt }),
    () => ({ allocations: [{ projectId: projectIdOf(record), amounts }] }),
    openRecords(store, migrationRecord).putting(id, encode(arrival)),
    ...(manifest.layout ? [openRecords(store, layoutRecord).putting(id, manifest.layout)] : []),
    joiningGroups(core, group => groups.groupIds.includes(group.id), record),
    ...addresses.steps,
    () => checks.staticAddresses({ projectId, configs: [record.config], isRestored: true }),
    ...belongings.flatMap(plan => plan.steps),
    openRecords(store, deletedRecord).deleting(id),
    openRecords(store, savedVmRecord).deleting(entry.id),
  ]
  const freeIds = disks.map(({ volumeId }) => volumeId).filter(volumeId => !volumes.names.has(volumeId))

  const run = async (task: TaskContext) => {
    // Checked again now that they are locked: another request may have been first.
    for (const volumeId of freeIds) await checks.volume(volumeId)
    await folder.create()
    if ((await transact(store, steps)) === undefined)
      throw new ApiError('illegal_state', `"${entry.name}" has been changed in the meantime. Try again.`)
    for (const line of differences) task.log(line)
    await volumes.committed()
    await moved.committed()
    await records.refresh(id)
    core.events.resource('vms', id, 'created')
    for (const groupId of groups.groupIds) core.events.resource('security-groups', groupId, 'updated')
    for (const plan of belongings) plan.committed?.()
    if (manifest.hasAgent) context.noteAgent(id)
    await context.finishArrival(id)
    snapshots.finishMerges(id)
  }
  const more = entries.map(each => ({ kind: binKind.name, id: each.id, name: each.name }))
  const targets = [
    { kind: 'vms', id, name },
    ...more,
    ...freeIds.map(each => ({ kind: 'volumes', id: each, name: `a disk of ${name}` })),
  ]
  return {
    preview: { name, differences },
    start: ({ name: requestor }) =>
      core.tasks.start({ kind: 'deleted-item.restore', title: titleOf(name), targets, requestor }, run),
  }
}

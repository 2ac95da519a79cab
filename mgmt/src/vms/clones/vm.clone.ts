import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { allOf } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import { together } from '../../core/lib/together.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import { times } from '../../core/quotas/quota.rules.ts'
import { checkQuota } from '../../core/quotas/within-quota.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { type AdapterNetwork, networksOf, withNetworks } from '../../model/guest/networks.rules.ts'
import type { VmClone, VmConfig } from '../../model/vms/vm.schema.ts'
import type { DiskFile } from '../../storage/storage.port.ts'
import { copyOfVolume } from '../../storage/volumes/intent.rules.ts'
import { withAccess } from '../cloud-init/cloud-init.ts'
import { newMac } from '../context/vm.checks.ts'
import { cloneNames, hostNameOfClone } from '../customisation/clone-names.rules.ts'
import { type Customise, customisationOfClones } from '../customisation/of-clones.ts'
import { answersFor } from '../customisation/windows/answers.rules.ts'
import { withoutAddresses } from '../devices/device-config.ts'
import { withOwnIdentity } from '../devices/identity.ts'
import { withCurrentSettings } from '../lifecycle/current-settings.rules.ts'
import { undoCreate } from '../lifecycle/vm.create.ts'
import { joiningGroupsOf } from '../lifecycle/vm.groups.ts'
import { planClone } from '../lifecycle/vm.plan.ts'
import { amountsOfVm } from '../lifecycle/vm.quota.ts'
import { runAlike } from '../lifecycle/vm.steps.ts'
import { settingsToCopy } from '../restrictions/restrictions.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { adaptersOfClones, addressField, type SourceAdapter } from './clone.rules.ts'

type Context = VmBasics & Pick<VmContext, 'checks' | 'forget' | 'hasAgent' | 'assertCan' | 'task'>

/** Batch size for linked clones. Completed batches are kept when the task is cancelled. */
const AT_ONCE = 16

const withoutHistory = ({ instanceOf, repeatedAt, ...settings }: StoredCloudInit) => ({
  ...settings,
  keepHostKeys: false,
})

async function adaptersOf({ checks }: Context, { nics, cloudInit }: VmConfig): Promise<SourceAdapter[]> {
  if (cloudInit === undefined) return []
  const networks = networksOf(cloudInit)
  const describe = async (_: unknown, at: number) => ({
    network: networks[at] ?? null,
    routing: nics[at] && (await checks.routing(nics[at].networkId)),
  })
  return await Promise.all(Array.from({ length: Math.max(nics.length, networks.length) }, describe))
}

/** The settings that are unique to each clone: addresses, host name, SSH host keys. Disks are added later. */
function configOf(
  source: VmConfig,
  name: string,
  networks: readonly AdapterNetwork[],
  customise: Customise | undefined,
): VmConfig {
  const { template: _, protected: _protected, usbDevices: _usb, pciDevices: _pci, ...others } = withOwnIdentity(source)
  // Pinned clones would compete for the same host CPUs.
  const { customisation: _former, pinnedCpus: _pinned, cloudInit, ...original } = others
  const hostName = hostNameOfClone(name)
  const nics = original.nics.map(nic => ({ ...withoutAddresses(nic), id: newId(), mac: newMac() }))
  return {
    ...original,
    autostart: false,
    disks: [],
    nics,
    ...(cloudInit && { cloudInit: withNetworks({ ...withoutHistory(cloudInit), hostName }, networks) }),
    ...(customise && { customisation: customise(hostName, nics) }),
  }
}

/** In a full pool, not even the undoing of a clone that has failed is sure to work. */
async function refuseFullPools({ tools: { storage } }: Context, { disks }: VmConfig, poolId: string | undefined) {
  const own = disks.flatMap(({ volumeId }) => storage.describeVolume(volumeId)?.poolId ?? [])
  for (const id of new Set(poolId === undefined ? own : [poolId])) await storage.refuseFull(id)
}

/** The saved state from which clones get their UEFI variables: that of the snapshot, or else a copy of the VM's. */
async function variablesFor(
  { driver, tools: { storage } }: Context,
  snapshots: SnapshotService,
  original: StoredVm,
  snapshotId: string,
  task: TaskContext,
): Promise<{ id: string } & AsyncDisposable> {
  const { firmware, secureBoot } = snapshots.stateOf(original.id, snapshotId).vm
  if (firmware !== 'uefi' || (await snapshots.fetchFirmware(original.id, snapshotId)))
    return { id: snapshotId, async [Symbol.asyncDispose]() {} }
  const id = `${original.id}-clones`
  // Variables only fit the firmware that has created them.
  if (Boolean(secureBoot) === Boolean(original.config.secureBoot))
    await driver.saveFirmware(original.id, { variables: storage.layers.statePath(id, 'firmware') })
  const standIn = (await storage.layers.hasState(id, 'firmware')) ? `the current ones of ${original.name}` : 'new ones'
  task.log(`The snapshot has no UEFI variables on this host, so clones get ${standIn}`)
  return { id, [Symbol.asyncDispose]: () => storage.layers.removeState(id) }
}

/**
 * Clones a VM any number of times, in one task. Clones are created from a snapshot, so the source can keep running. A
 * snapshot taken for them is kept as long as linked clones need it. `onReady` continues the task with the finished
 * clones, which are unlocked by then.
 */
export async function cloneVm(
  context: Context,
  snapshots: SnapshotService,
  original: StoredVm,
  wanted: Omit<VmClone, 'hostId' | 'spread'>,
  by: Requestor,
  onReady?: (clones: readonly StoredVm[], task: TaskContext) => Promise<void>,
): Promise<{ task: Task; vmId: string }> {
  const { records, core, tools } = context
  context.assertCan('snapshot', original)
  context.checks.host(original.hostId)
  const saved = wanted.snapshotId === undefined ? undefined : await snapshots.settingsOf(original.id, wanted.snapshotId)
  const { folderId: inherited, ...settings } = withCurrentSettings(original.config, (saved ?? original).config)
  const { folderId = inherited, tags = settings.tags } = wanted
  if (wanted.folderId) await context.checks.folder(wanted.folderId)
  for (const { networkId } of wanted.tags ? settings.nics : [])
    await context.checks.network(networkId, { vmId: '', projectId: original.projectId, tags })
  const config = { ...settings, tags, ...(folderId && { folderId }) }
  const source = await settingsToCopy(core.store, { ...original, config }, original, by)
  if (source.disks.length === 0)
    throw new ApiError('illegal_state', `${original.name} has no disk to clone. Create a new VM instead.`)
  if (wanted.linked && wanted.poolId !== undefined)
    throw new ApiError(
      'invalid_request',
      'Linked clones must be in the same pool as the source disks. Choose full clones to use another pool.',
      { details: { poolId: 'not for linked clones' } },
    )
  await context.checks.pool(wanted.poolId)
  await refuseFullPools(context, source, wanted.poolId)
  const { access } = wanted
  const cloudInit = source.cloudInit && access && (await withAccess(context.driver, source.cloudInit, access))
  const customise = await customisationOfClones(context, original, source, wanted)
  const { name, count, windows } = wanted
  if (windows) {
    // The last clone has the longest name and the highest address.
    answersFor(windows, source, { name, count, index: count - 1 })
  }
  const names = cloneNames(name, count)
  const sizes = source.disks.map(({ volumeId }) => (tools.storage.describeVolume(volumeId)?.sizeBytes ?? 0) / 2 ** 30)
  const keepsSnapshot = wanted.linked && wanted.snapshotId === undefined && !original.config.template
  await checkQuota(core.store, original, {
    ...times(amountsOfVm({ ...source, template: false }, sizes), count),
    snapshots: Number(keepsSnapshot),
  })
  const { poolId } = wanted
  if (poolId !== undefined) checkLoss({ changes: source.disks.map(({ volumeId }) => copyOfVolume(volumeId, poolId)) })

  const networks = adaptersOfClones(await adaptersOf(context, source), wanted)
  const template = { ...source, ...(cloudInit && { cloudInit }) }
  const configs = names.map((each, index) => configOf(template, each, networks[index] ?? [], customise))
  await context.checks.staticAddresses({ projectId: original.projectId, configs, fieldOf: addressField })

  const clones: StoredVm[] = []
  const run = async (task: TaskContext) => {
    const existing = wanted.snapshotId ?? (await snapshots.templateSnapshot(original))
    const snapshotId = existing ?? (await snapshots.takeForClones(original, `For the clone ${names[0]}`, task))
    try {
      if (windows)
        for (const [index, { id, config }] of clones.entries())
          await tools.windowsSetups.put(id, { answers: answersFor(windows, config, { name, count, index }) })
      const { vm, disks } = snapshots.stateOf(original.id, snapshotId)
      for (const change of saved?.changes ?? []) task.log(change)
      await using variables = await variablesFor(context, snapshots, original, snapshotId, task)
      const files = new Map<string, DiskFile>(disks.map(disk => [disk.volumeId, disk.file]))
      const size = wanted.linked && !wanted.start ? AT_ONCE : 1
      for (let done = 0; done < clones.length; done += size) {
        const group = clones.slice(done, done + size).map(({ id, name }) => {
          task.log(`Cloning to ${name}`)
          return {
            id,
            steps: planClone(
              name,
              wanted.snapshotId ? source : vm,
              files,
              { ...wanted, snapshotId: variables.id },
              newId,
            ),
          }
        })
        await runAlike(tools, group, { ...task, progress: () => {}, log: count === 1 ? task.log : () => {} })
        task.progress(done + group.length, clones.length)
      }
    } finally {
      for (const { id } of clones) {
        await undoCreate(context, id, task)
        // Events have already reported most of them, and the definition of a VM that is off does not change.
        const isKnown = !wanted.start && records.find(id) !== undefined && context.observer.get(id) !== undefined
        if (!isKnown) await context.observer.refresh(id).catch(() => {})
      }
      const isNeeded = wanted.linked && clones.some(({ id }) => records.find(id) !== undefined)
      if (existing === undefined)
        await (isNeeded ? snapshots.keepForClones(snapshotId) : snapshots.deleteForClones(snapshotId, task))
    }
    if (onReady === undefined) return
    task.unlock()
    await onReady(clones, task)
  }
  try {
    const create = async (config: VmConfig, index: number) => {
      const { projectId, hostId } = original
      const clone = { id: newId(), name: names[index] ?? name, projectId, config, phase: 'creating', hostId } as const
      const claiming = () => context.checks.staticAddresses({ projectId, configs: [config], fieldOf: addressField })
      const steps = [joiningGroupsOf(core, original.id, clone), claiming]
      clones[index] = await records.create(clone, { together: allOf(steps) })
    }
    await together(configs.map(create))
    const more = clones.map(({ id, name }) => ({ kind: 'vms', id, name }) as const)
    const title = count === 1 ? `Clone ${original.name} to ${name}` : `Create ${count} clones of ${original.name}`
    const task = await context.task('vm.clone', title, original, by, run, { verbs: ['snapshot'], more })
    return { task, vmId: clones[0]?.id ?? '' }
  } catch (error) {
    // There are gaps where a name was taken.
    for (const { id } of clones.filter(Boolean)) {
      await records.delete(id)
      context.forget(id)
    }
    throw error
  }
}

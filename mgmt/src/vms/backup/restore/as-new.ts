import type { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { isSameProject } from '../../../core/api/project-id.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { openSingleton } from '../../../core/kinds/record-store.ts'
import { checkLoss } from '../../../core/loss/check-loss.ts'
import type { Loss } from '../../../core/loss/loss.schema.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { failoverSettingsRecord } from '../../../model/members/failover.kind.ts'
import { volumeKind } from '../../../storage/storage.kind.ts'
import { copyOfVm } from '../../intent.rules.ts'
import { runSteps } from '../../lifecycle/vm.steps.ts'
import type { StoredVm } from '../../vm.store.ts'
import type { BackupContext } from '../backup.context.ts'
import type { BackupRef } from '../backup.port.ts'
import type { Contents } from '../contents.rules.ts'
import { joinGroups, planFolder, planGroups, restoreSchedule } from './belongings.ts'
import { differencesOf } from './differences.rules.ts'
import { checkInstant, startInstantly } from './instant.ts'
import { checkNewQuota, createInTask, defineNewVm, type NewVm, planNewVm } from './new-vm.ts'
import { checkDisks, encryptionLosses, namesIn, type PlannedRestore } from './preview.ts'
import { restoreVolumes } from './volumes.ts'

/** A user's restore as a new VM. Tests and failovers build on `planNewVm` too, but have checks of their own. */

/** Guests name their interfaces, and DHCP servers their leases, by the MAC address. */
function refuseTakenMacs({ records }: BackupContext, { config }: Contents, { nics: chosen }: VmRestore): void {
  const taken = new Set([...records.complete()].flatMap(vm => vm.config.nics.map(({ mac }) => mac)))
  const isOmitted = (nicId: string) => chosen?.some(({ id, networkId }) => id === nicId && networkId === null)
  const nic = config.nics.find(({ id, mac }) => taken.has(mac) && !isOmitted(id))
  if (nic === undefined) return
  const message = `Another VM has the MAC address ${nic.mac}. Remove its adapter, omit this one, or restore a copy.`
  throw new ApiError('in_use', message, { details: { field: 'identity' } })
}

/** As with a clone, it is no loss when a request puts a copy into local storage. */
async function failoverLosses({ core }: BackupContext, { id, name }: Contents, plan: NewVm): Promise<Loss[]> {
  const local = plan.disks.find(({ pool, isChosen }) => !pool?.isShared && !(plan.isCopy && isChosen))
  const wasProtected =
    plan.record.config.restartElsewhere !== false && plan.disks.every(each => each.former.pool.isShared)
  if (!local || !wasProtected || !(await openSingleton(core.store, failoverSettingsRecord).get())?.value.enabled)
    return []
  const message = `"${plan.record.name}" would not fail over to another host, because the pool "${local.pool?.name}" is not shared.`
  return [{ kind: 'failover', resource: { kind: 'vms', id, name }, message }]
}

async function describeChanges(context: BackupContext, contents: Contents, plan: NewVm): Promise<string[]> {
  const { record, isCopy, disks, formerNicIds } = plan
  const nics = record.config.nics.map((nic, index) => ({ ...nic, id: formerNicIds[index] ?? nic.id }))
  const config = { ...record.config, nics, disks: disks.map(({ disk }) => disk) }
  const names = await namesIn(context, contents, [{ ...contents.config, disks: [] }, config])
  // A dry run generates other values than the restore does.
  const { biosUuid, serialNumber } = contents.config
  const macOf = (nicId: string) => contents.config.nics.find(({ id }) => id === nicId)?.mac ?? ''
  const ofCopy = { ...config, biosUuid, serialNumber, nics: nics.map(nic => ({ ...nic, mac: macOf(nic.id) })) }
  const volumes = openKind(context.core, volumeKind)
  const renamed: string[] = []
  for (const { name } of disks)
    if (name !== undefined && (await volumes.findByName(name, record.projectId)))
      renamed.push(`Another volume is named ${name}, so the restored one gets a suffix`)
  const project = contents.origin?.project?.name ?? contents.projectId
  return [
    ...(isCopy ? ['The VM is a copy, with an ID, a BIOS UUID, a serial number and MAC addresses of its own'] : []),
    ...(isSameProject(contents, record) ? [] : [`Project: ${project} becomes default`]),
    ...differencesOf(contents.config, isCopy ? ofCopy : config, names, 'is not restored'),
    ...checkDisks(disks),
    ...renamed,
    ...(isCopy && contents.origin?.snapshotSchedule ? ['The copy has no snapshot schedule'] : []),
  ]
}

export async function planAsNew(
  context: BackupContext,
  backup: BackupRef,
  contents: Contents,
  wanted: VmRestore,
  by: Requestor,
): Promise<PlannedRestore> {
  const planned = await planNewVm(context, contents, wanted, by)
  if (!planned.isCopy) refuseTakenMacs(context, contents, wanted)
  const { projectId, config } = planned.record
  const claimAddresses = () =>
    context.checks.staticAddresses({ projectId, configs: [config], isRestored: true, fieldOf: () => 'disconnected' })
  await claimAddresses()
  if (wanted.instant) checkInstant(planned, wanted)
  const { folderId, ...folder } = await planFolder(context, contents, planned, by)
  const record = { ...planned.record, config: { ...planned.record.config, ...(folderId && { folderId }) } }
  const groups = await planGroups(context, contents, planned)
  const changes = await describeChanges(context, contents, { ...planned, record })
  const plan = { ...planned, record, notes: [...planned.notes, ...changes, ...folder.notes, ...groups.notes] }
  await checkNewQuota(context, plan)
  const ofPools = [...encryptionLosses(contents, plan.disks), ...(await failoverLosses(context, contents, plan))]
  // The source may be in another project by now, whose groups the copy cannot join.
  const copies = groups.groupIds.length + groups.losses.length === 0 ? [copyOfVm(contents.id, record)] : []
  checkLoss({ changes: copies, losses: [...ofPools, ...groups.losses] })

  const complete = async (vm: StoredVm, task: TaskContext) => {
    await joinGroups(context, plan, groups.groupIds)
    if (!plan.isCopy) await restoreSchedule(context, contents, plan)
    if (wanted.instant) return await startInstantly(context, backup, plan, task)
    await restoreVolumes(context, vm, plan.disks, { backup: { ...backup, salvage: wanted.salvage }, contents }, task)
    await defineNewVm(context, plan)
    const start = wanted.start ? [{ kind: 'start' } as const] : []
    await runSteps(context.tools, vm.id, [{ kind: 'setReady' }, ...start], { ...task, progress: () => {} })
  }
  const { name, hostId } = record
  return {
    preview: { name, hostId, identity: plan.isCopy ? 'copy' : 'takeover', differences: plan.notes },
    async start() {
      await folder.create()
      const title = `${wanted.instant ? 'Start' : 'Restore'} ${name} from a backup`
      return await createInTask(context, plan, { kind: 'vm.restore', title, by, together: claimAddresses }, complete)
    },
  }
}

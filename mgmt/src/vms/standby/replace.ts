import { ApiError } from '../../core/api/errors.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { messageOf } from '../backup/backup.context.ts'
import { parseContents } from '../backup/contents.ts'
import { settingsFor } from '../backup/restore/settings.ts'
import { VmRestore } from '../backup/restore.schema.ts'
import { packFirmware } from '../context/firmware.ts'
import { unchanged } from '../failover/failover.context.ts'
import { leftoverRecord } from '../failover/failover.kind.ts'
import { migrationStore } from '../migration/migration.store.ts'
import { isOff } from '../power/vm.power.ts'
import { replicationKind } from '../replication/replication.kind.ts'
import { snapshotKind } from '../snapshots/snapshot.kind.ts'
import type { StoredVm } from '../vm.store.ts'
import type { StandbyContext } from './standby.context.ts'
import type { StoredStandby } from './standby.kind.ts'
import { chosenNetworks, volumeOf } from './standby.rules.ts'
import type { StandbyVmFailover } from './standby.schema.ts'

/** Within a cluster, a failover gives the volumes of the replica to the VM itself, which keeps its id and its place. */

/** The lists of other hosts follow a shutdown with a delay. */
const SHUTDOWN = { everyMs: 200, forMs: 2_000 }
const ARRIVAL = { everyMs: 200, forMs: 300_000 }

const DEFINING = { phase: 'defining', sourceName: 'its replica', afterFailure: false } as const

const refusal = (message: string) => new ApiError('illegal_state', message)

export const replacedVmOf = ({ records }: StandbyContext, { config }: StoredStandby): StoredVm | undefined =>
  config.replication?.siteId === null ? records.find(config.sourceVmId) : undefined

async function requireStopped(
  { core, ports: { placement } }: StandbyContext,
  { id, name, hostId }: StoredVm,
): Promise<void> {
  if (!core.owns({ hostId }) && (await placement.whoReaches(hostId)) === undefined) {
    if (!(await placement.awaitingFailover(hostId)).includes(id)) return
    throw refusal(`"${name}" is protected: high availability restarts it automatically.`)
  }
  const isStopped = async () => {
    const state = (await placement.allVms()).find(vm => vm.id === id)?.state
    return state?.taskId === null && (state.power === 'off' || state.power === 'crashed')
  }
  if (!(await pollUntil(isStopped, SHUTDOWN))) throw refusal(`"${name}" is still running, or busy. Shut it down first.`)
}

export async function planReplacement(
  context: StandbyContext,
  standby: StoredStandby,
  vm: StoredVm,
  wanted: StandbyVmFailover,
) {
  const held = await context.standbys.requireHeld(standby)
  const contents = parseContents(held.contents)
  context.checks.host(standby.hostId)
  await requireStopped(context, vm)
  const restore = VmRestore.parse({ replaceVmId: vm.id, nics: chosenNetworks(standby.config, contents, wanted) })
  const { config, notes } = await settingsFor(context, contents, restore, { hostId: standby.hostId, isCopy: false })
  const disks = contents.config.disks.map(disk => ({ ...disk, volumeId: volumeOf(held, disk.id) }))
  return { config: { ...config, disks }, firmware: contents.firmware, notes, time: held.backupTime }
}

/**
 * A definition on this host would name the former files. Its firmware state is deleted with it, so a record is written
 * first that restores both, unless the handover replaces it.
 */
async function undefineOwn(context: StandbyContext, { id, name, hostId }: StoredVm): Promise<void> {
  const { core, driver, observer, tools } = context
  if (!isOff(await observer.refresh(id)) || (await migrationStore(core).get(id)) !== undefined)
    throw refusal(`"${name}" has just been started or migrated. Try again.`)
  const hostState = await packFirmware({ driver, layers: tools.storage.layers }, id)
  await migrationStore(core).put(id, { ...DEFINING, hostId, hostState, start: false })
  await driver.undefine(id)
  await observer.refresh(id)
}

/** The former volumes stay, detached: they may have writes that the replica lacks. */
export async function replaceDisks(
  context: StandbyContext,
  standby: StoredStandby,
  vm: StoredVm,
  wanted: StandbyVmFailover,
  task: TaskContext,
): Promise<void> {
  const { core, observer, tools } = context
  const { config, firmware, notes, time } = await planReplacement(context, standby, vm, wanted)
  const [migrations, snapshots, volumes] = [
    migrationStore(core),
    openKind(core, snapshotKind),
    openKind(core, volumeKind),
  ]
  const start = wanted.start && !config.template
  for (const { volumeId } of config.disks) await tools.storage.refuseIncomplete(volumeId, undefined)
  for (const note of notes) task.log(note)
  task.signal.throwIfAborted()
  task.log(`Giving ${vm.name} the state of ${time}. Its former disks stay as detached volumes`)

  const handOver = async () => {
    const ofVm = (await snapshots.list()).filter(each => each.config.vmId === vm.id)
    const leftover = openRecords(core.store, leftoverRecord).putting(`${vm.id}-${vm.hostId}`, {
      vmId: vm.id,
      hostId: vm.hostId,
      snapshotIds: ofVm.map(({ id }) => id),
    })
    if (core.owns(vm)) await undefineOwn(context, vm)
    await migrations.handOver({
      vm: { ...vm, config },
      config,
      snapshots: [],
      next: { ...DEFINING, hostId: standby.hostId, hostState: firmware, start },
      revision: (await migrations.get(vm.id))?.revision ?? 0,
      conditions: [unchanged(context, vm), leftover, ...ofVm.map(snapshots.deleting)],
    })
  }
  await (core.owns(vm) ? context.edit(vm.id, [], 'it is failing over to its replica', handOver) : handOver())
  await context.standbys.forget(standby)
  await openKind(core, replicationKind).delete(standby.id)

  const hasArrived = async () => (await migrations.get(vm.id)) === undefined && !core.tasks.isLocked(vm.id)
  await pollUntil(hasArrived, { ...ARRIVAL, signal: task.signal })
  // Last, because the quota of the project must not prevent a failover.
  for (const { volumeId } of vm.projectId === undefined ? [] : config.disks)
    await transact(core.store, [volumes.transferring(await volumes.require(volumeId), projectIdOf(vm))]).catch(error =>
      task.log(`A volume stays in the default project: ${messageOf(error)}`),
    )
  if (start && isOff(await observer.refresh(vm.id)))
    throw refusal(`"${vm.name}" has failed over, but has not started. Its last task has the reason.`)
}

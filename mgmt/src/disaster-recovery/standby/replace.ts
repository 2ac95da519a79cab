import { VmRestore } from '../../backups/catalog/restore.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { accepting } from '../../core/loss/check-loss.ts'
import { type Loss, Protection } from '../../core/loss/loss.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { parseContents } from '../../vms/backup/contents.rules.ts'
import type { StoredVm } from '../../vms/recoverable/recoverable.port.ts'
import { snapshotKind } from '../../vms/snapshots/snapshot.kind.ts'
import { replicationKind } from '../replication/replication.kind.ts'
import { mappingsFor, type WantedMappings } from './arrival.ts'
import type { StandbyContext } from './standby.context.ts'
import type { Held, StoredStandby } from './standby.kind.ts'
import { chosenNetworks, volumeOf } from './standby.rules.ts'
import type { StandbyVmFailover } from './standby.schema.ts'
import { previewState, type TakenState } from './take-state.ts'

/** Within a cluster, a failover gives the volumes of the replica to the VM itself, which keeps its id and its place. */

/** The lists of other hosts follow a shutdown with a delay. */
const SHUTDOWN = { everyMs: 200, forMs: 2_000 }

const refusal = (message: string) => new ApiError('illegal_state', message)

export const replacedVmOf = ({ vms }: StandbyContext, { config }: StoredStandby): StoredVm | undefined =>
  config.replication?.siteId === null ? vms.find(config.sourceVmId) : undefined

/**
 * The snapshots of the former disks are deleted. They are named instead of their VM, whose setting `protected` could not be
 * changed while its host is down.
 */
export async function lostSnapshots(context: StandbyContext, standbys: readonly StoredStandby[]): Promise<Loss[]> {
  const names = new Map(standbys.flatMap(standby => replacedVmOf(context, standby) ?? []).map(vm => [vm.id, vm.name]))
  if (names.size === 0) return []
  const all = await readKind(context.core.store, snapshotKind).list()
  return all
    .filter(({ config }) => names.has(config.vmId))
    .map(({ id, config: { vmId, title } }) => ({
      kind: 'data',
      resource: { kind: 'snapshots', id, name: title },
      message: `The snapshot "${title}" of "${names.get(vmId)}" would be deleted.`,
    }))
}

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

export const planReplacement: typeof planHandover = async (context, standby, vm, wanted, taken) => {
  await requireStopped(context, vm)
  return await planHandover(context, standby, vm, wanted, taken)
}

/** The same for a VM that may still be running. */
export async function planHandover(
  context: StandbyContext,
  standby: StoredStandby,
  vm: StoredVm,
  wanted: StandbyVmFailover & WantedMappings,
  taken?: Held,
) {
  const held = taken ?? (await previewState(context, standby, wanted))
  const contents = parseContents(held.contents)
  const nics = chosenNetworks(standby.config, contents, await mappingsFor(context, standby, wanted))
  const restore = { ...VmRestore.parse({ replaceVmId: vm.id, nics }), start: wanted.start, hostId: standby.hostId }
  const copy = { contents, volumeOf: (diskId: string) => volumeOf(held, diskId) }
  return { ...(await context.vms.copies.planReplacement(copy, vm, restore)), held }
}

/** The former volumes stay, detached: they may have writes that the replica lacks. */
export async function replaceDisks(
  context: StandbyContext,
  standby: StoredStandby,
  vm: StoredVm,
  { wanted, held, release }: TakenState & { wanted: StandbyVmFailover },
  task: TaskContext,
): Promise<void> {
  const { core, ports } = context
  const { notes, carryOut } = await planReplacement(context, standby, vm, wanted, held)
  for (const { volumeId } of held.disks) await ports.storage.refuseIncomplete(volumeId, undefined)
  for (const note of notes) task.log(note)
  task.signal.throwIfAborted()
  task.log(`Giving ${vm.name} the state of ${held.backupTime}. Its former disks stay as detached volumes`)

  const onHandedOver = async () => {
    await release()
    await openKind(core, replicationKind).delete(standby.id)
  }
  // In an emergency, the VM runs with whatever protections its replica has.
  await accepting(Protection.options, () => carryOut(task, onHandedOver))
}

import {
  conflictRecord,
  deletedRecord,
  disputedRecord,
  leftoverRecord,
  powerRecord,
} from '../../cluster/failover/vm-failover.kind.ts'
import { forcedQuorumRecord } from '../../cluster/membership/forced-quorum.kind.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords, openSingleton } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { disputedFileRecord } from '../../storage/disputed.kind.ts'
import { poolKind, volumeKind } from '../../storage/storage.kind.ts'
import type { StartGate } from '../context/start-gate.ts'
import { DISPUTED, IN_DISPUTE } from '../context/vm.locks.ts'
import { ownerOf } from '../migration/migration.store.ts'
import type { StoredVm } from '../vm.store.ts'
import { type GateContext, isUnavailable, unchanged } from './failover.context.ts'

export const REFUSALS = {
  noQuorum:
    'Not possible without quorum: its disks are on shared storage, and it may have been recovered on another host.',
  recovered: 'Not possible: it has been recovered on another host.',
  superseded:
    'Not possible yet: quorum was forced without this host, so the VM may be running on another one. This host rejoins the cluster automatically.',
  disputed: IN_DISPUTE,
}
type Doubt = keyof typeof REFUSALS

/** A volume without a record counts too: the record of the VM in memory may be older than the store. */
export async function hasSharedDisk(store: Store, { config }: StoredVm): Promise<boolean> {
  for (const { volumeId } of config.disks) {
    const volume = await readKind(store, volumeKind).get(volumeId)
    if (volume === undefined || (await readKind(store, poolKind).get(volume.config.poolId))?.config.shared) return true
  }
  return false
}

/** Keeps snapshots, backups and other work away from disks that the former cluster of this host may be using. */
export async function holdDisputedVms({ hostStore, tasks, workers, log }: GateContext['core']): Promise<void> {
  const hold = (id: string, mark: unknown) => tasks.setHold(id, DISPUTED, mark !== undefined)
  await openRecords(hostStore, disputedRecord).follow(hold, { signal: workers.signal, log })
}

/**
 * A host that has been away is out of date until it has asked: the cluster may have given its VMs on shared storage, or
 * their volumes, to other hosts ([ADR 182](../../../../adr/0182-a-host-asks-before-it-starts.md)).
 */
export interface Ownership extends Pick<StartGate, 'mayAutostart'> {
  /** Throws `illegal_state` unless the VM may start here. A user can vouch for what this host cannot find out. */
  confirm(vm: StoredVm, isByUser: boolean): Promise<void>
  /** A user has started the VM, and so has decided that this version of it is the right one. */
  settle(vmId: string): Promise<void>
}

export function createOwnership(context: GateContext): Ownership {
  const { core, records, placement } = context
  const { store } = core
  const disputed = openRecords(core.hostStore, disputedRecord)
  const conflicts = openRecords(store, conflictRecord)
  const members = openRecords(store, memberRecord)
  /** VMs that this service has started. Their guests can be restarted after a loss of quorum. */
  const confirmed = new Set<string>()

  const ask = async (vm: StoredVm): Promise<Doubt | undefined> => {
    if (await context.isSuperseded()) return 'superseded'
    // Whether the condition holds does not matter: the commit brings the copy of the store up to date.
    const hasQuorum = await transact(store, [unchanged(context, vm)]).then(
      () => true,
      error => (isUnavailable(error) ? false : Promise.reject(error)),
    )
    const owner = await ownerOf(store, 'vms', vm.id)
    if (owner === undefined || !core.owns(owner)) return 'recovered'
    if (await disputed.has(vm.id)) return 'disputed'
    return hasQuorum ? undefined : 'noQuorum'
  }
  const isExposed = async (vm: StoredVm) =>
    (await hasSharedDisk(store, vm)) ||
    (await openRecords(store, powerRecord).has(vm.id)) ||
    (await disputed.has(vm.id))

  const stillMembers = async (ids: readonly string[]) => (await members.ids()).filter(id => ids.includes(id))
  const absentIds = async () =>
    await stillMembers((await openSingleton(store, forcedQuorumRecord).get())?.value.absentIds ?? [])

  /** Whether a host is back that may still run the VM, or is about to bring a newer version of it. */
  const awaitsOtherHost = async (vmId: string) => {
    const former = (await openRecords(store, leftoverRecord).listReadable(vmId)).map(({ value }) => value.hostId)
    for (const hostId of [...(await stillMembers(former)), ...(await absentIds())])
      if (!core.owns({ hostId }) && (await placement.whoReaches(hostId).catch(() => hostId)) !== undefined) return true
    return false
  }

  return {
    async mayAutostart(vmId) {
      const vm = records.find(vmId)
      if (vm === undefined) return 'never'
      if (await isExposed(vm)) {
        const doubt = await ask(vm)
        if (doubt === 'disputed' || doubt === 'recovered') return 'never'
        if (doubt !== undefined || (await awaitsOtherHost(vmId))) return 'later'
      }
      return (await conflicts.has(vmId)) ? 'never' : 'now'
    },

    async confirm(vm, isByUser) {
      if (!(await isExposed(vm))) return
      const doubt = await ask(vm)
      const isAccepted = doubt === 'noQuorum' ? isByUser || confirmed.has(vm.id) : doubt === 'disputed' && isByUser
      if (doubt !== undefined && !isAccepted) throw new ApiError('illegal_state', REFUSALS[doubt])
      // The guest changes its disks, so a host that returns with another version of the VM has to see a change.
      if (doubt === undefined && (await absentIds()).length > 0) await records.update(vm.id, {})
      confirmed.add(vm.id)
    },

    async settle(vmId) {
      const files = openRecords(core.hostStore, disputedFileRecord)
      for (const { volumeId } of records.find(vmId)?.config.disks ?? [])
        if (await files.has(volumeId)) await files.delete(volumeId)
      for (const marks of [disputed, conflicts, openRecords(store, deletedRecord)])
        if (await marks.has(vmId)) await marks.delete(vmId)
    },
  }
}

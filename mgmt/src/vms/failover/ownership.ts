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
import { succeeds } from '../../core/lib/succeeds.ts'
import type { Store } from '../../core/store/store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { disputedFileRecord } from '../../storage/disputed.kind.ts'
import { poolKind, volumeKind } from '../../storage/storage.kind.ts'
import type { StartGate, Starting } from '../context/start-gate.ts'
import { DISPUTED, IN_DISPUTE } from '../context/vm.locks.ts'
import { ownerOf } from '../migration/migration.store.ts'
import type { StoredVm } from '../vm.store.ts'
import { type GateContext, isUnavailable, unchanged, volumeIdsOf } from './failover.context.ts'

export const REFUSALS = {
  noQuorum:
    'Not possible without quorum: its disks are on shared storage, and it may have been recovered on another host.',
  recovered: 'Not possible: it has been recovered on another host.',
  superseded:
    'Not possible yet: quorum was forced without this host, so the VM may be running on another one. This host rejoins the cluster automatically.',
  disputed: IN_DISPUTE,
}
const CAN_CONFIRM = 'An administrator can start it by confirming that it has not.'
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
 * Where it cannot ask the cluster, or asks an outdated one, the pools tell it.
 */
export interface Ownership extends Pick<StartGate, 'mayAutostart' | 'checkOwner' | 'vouch'> {
  /** Throws `illegal_state` unless the VM may start here, by the cluster and by the pools of its disks. */
  confirm(vm: StoredVm, how: Starting): Promise<void>
  /** A user has started the VM, and so has decided that this version of it is the right one. */
  settle(vmId: string): Promise<void>
}

export function createOwnership(context: GateContext): Ownership {
  const { core, records, placement, claims } = context
  const { store } = core
  const disputed = openRecords(core.hostStore, disputedRecord)
  const conflicts = openRecords(store, conflictRecord)
  const members = openRecords(store, memberRecord)
  const states = openRecords(store, powerRecord)

  const askStore = async (vm: StoredVm): Promise<Doubt | undefined> => {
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
  const ask = async (vm: StoredVm) => ((await context.isSuperseded()) ? 'superseded' : await askStore(vm))
  const isExposed = async (vm: StoredVm) =>
    (await hasSharedDisk(store, vm)) || (await states.has(vm.id)) || (await disputed.has(vm.id))

  /** With high availability, the others rely on a VM that is recorded as off, so only a forced quorum can start it. */
  const isConfirmable = async (vm: StoredVm, doubt: Doubt) =>
    doubt === 'disputed' || (doubt === 'noQuorum' && !(await states.has(vm.id)))
  const refuse = async (vm: StoredVm, doubt: Doubt | undefined, { isVouched, isRestart }: Starting) => {
    if (doubt === undefined) return
    if (!(await isConfirmable(vm, doubt))) throw new ApiError('illegal_state', REFUSALS[doubt])
    if (isVouched || (isRestart && doubt === 'noQuorum')) return
    const message = doubt === 'noQuorum' ? `${REFUSALS.noQuorum} ${CAN_CONFIRM}` : REFUSALS[doubt]
    throw new ApiError('illegal_state', message, { details: { confirmNotRunning: true } })
  }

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
        if (!(await succeeds(claims.hold(volumeIdsOf(vm))))) return 'later'
      }
      return (await conflicts.has(vmId)) ? 'never' : 'now'
    },

    async checkOwner(vmId, { vouch, isQuick = false }) {
      const vm = records.known(vmId)
      if (!(await isExposed(vm))) return
      const doubt = await (isQuick ? askStore(vm) : ask(vm))
      const ids = volumeIdsOf(vm)
      // The pool comes first: its refusal names the holder, and a plain confirmation does not overrule it.
      if (!isQuick || doubt === 'disputed' || ids.some(claims.knownRefusal)) await claims.check(ids, vouch?.takeFrom)
      if (!isQuick || (doubt !== undefined && (await isConfirmable(vm, doubt))))
        await refuse(vm, doubt, { isVouched: vouch !== undefined })
    },

    async vouch(vmId, { takeFrom }) {
      const vm = records.known(vmId)
      await refuse(vm, (await isExposed(vm)) ? await ask(vm) : undefined, { isVouched: true })
      await claims.vouch(volumeIdsOf(vm), takeFrom)
    },

    async confirm(vm, how) {
      if (!(await isExposed(vm))) return
      const doubt = await ask(vm)
      await refuse(vm, doubt, how)
      await claims.hold(volumeIdsOf(vm))
      // The guest changes its disks, so a host that returns with another version of the VM has to see a change.
      if (doubt === undefined && (await absentIds()).length > 0) await records.update(vm.id, {})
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

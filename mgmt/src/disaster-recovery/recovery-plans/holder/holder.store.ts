import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import type { StoredVm } from '../../../vms/recoverable/recoverable.port.ts'
import {
  replicationKind,
  replicationProgressRecord,
  type StoredReplication,
} from '../../replication/replication.kind.ts'
import type { StandbyContext } from '../../standby/standby.context.ts'
import { startLockRecord, takeoverRecord } from '../plan.kind.ts'
import { type Holding, holdingRecord } from './holder.kind.ts'
import { afterCopy, firstHolding, fromStartLock, identityOf, settingsOf, withCopy } from './holder.rules.ts'

export type HolderStore = ReturnType<typeof holderStore>

/** With the copy that a replication sends. */
export function withReplication(holding: Holding | undefined, { id, config }: StoredReplication): Holding | undefined {
  if (config.siteId === null) return holding
  const noted = withCopy(holding ?? firstHolding(null, id), {
    id,
    siteId: config.siteId,
    isHere: false,
    isSpent: false,
  })
  return noted === holding ? noted : { ...noted, settings: null }
}

/** The holdings of this site. Older data has start locks instead, from which they are derived until the first write. */
export function holderStore({ core, vms }: Pick<StandbyContext, 'core' | 'vms'>) {
  const records = openRecords(core.store, holdingRecord)
  const locks = openRecords(core.store, startLockRecord)
  const progress = openRecords(core.store, replicationProgressRecord)
  const { shutdownMs } = vms.control

  const vmsOf = (identity: string) => [...vms.all()].filter(vm => identityOf(vm) === identity)
  const replications = async () =>
    (await readKind(core.store, replicationKind).list()).filter(each => each.config.siteId)
  const isAttached = async ({ id }: StoredReplication) => Boolean((await progress.get(id))?.value.standby)
  const arrivals = async () =>
    (await openRecords(core.store, takeoverRecord).listReadable()).flatMap(({ id, value: { status, siteId, vm } }) =>
      status === 'done' && siteId && vm ? { id, siteId, vmId: vm.vmId } : [],
    )
  const sources = async () => ({ sent: await replications(), arrived: await arrivals() })

  const derive = async (vm: StoredVm, { sent, arrived }: Awaited<ReturnType<typeof sources>>) => {
    const lock = await locks.get(vm.id)
    const replication = sent.find(({ config }) => config.vmId === vm.id)
    const arrival = arrived.findLast(({ vmId }) => vmId === vm.id)
    let holding = lock && fromStartLock(lock.value, shutdownMs)
    const replicated = replication && (await isAttached(replication)) && withReplication(holding, replication)
    if (replicated) holding = { ...replicated, settings: settingsOf(replication.config) }
    if (holding === undefined && arrival !== undefined) {
      const { id, siteId } = arrival
      holding = withCopy(firstHolding(null, afterCopy(id)), { id, siteId, isHere: true, isSpent: false })
    }
    return holding && { holding, vmId: vm.id, lockRevision: lock?.revision ?? 0 }
  }

  const read = async (identity: string) => {
    const stored = await records.get(identity)
    if (stored !== undefined) return { holding: stored.value, revision: stored.revision, earlier: undefined }
    for (const vm of vmsOf(identity)) {
      const earlier = await derive(vm, await sources())
      if (earlier !== undefined) return { holding: earlier.holding, revision: 0, earlier }
    }
    // Another request may have converted a lock between the two reads.
    const converted = await records.get(identity)
    return { holding: converted?.value, revision: converted?.revision ?? 0, earlier: undefined }
  }

  /** False when another write has come first. */
  const write = async (identity: string, before: Awaited<ReturnType<typeof read>>, next: Holding) => {
    const { holding, revision, earlier } = before
    if (revision > 0 && isSameValue(next, holding)) return true
    const converted = earlier ? [locks.deleting(earlier.vmId, earlier.lockRevision)] : []
    return (await transact(core.store, [records.putting(identity, next, revision), ...converted])) !== undefined
  }

  return {
    records,
    locks,
    vmsOf,
    replications,
    isAttached,
    get: async (identity: string) => (await read(identity)).holding,

    /** Repeats `change` until it is based on the current holding, and returns the result. */
    async change(identity: string, change: (current: Holding | undefined) => Holding | undefined) {
      for (;;) {
        const before = await read(identity)
        const next = change(before.holding) ?? before.holding
        if (next === undefined || (await write(identity, before, next))) return next
      }
    },

    /** By identity. */
    async all(): Promise<Map<string, Holding>> {
      const holdings = new Map((await records.listReadable()).map(({ id, value }) => [id, value]))
      const known = await sources()
      const replicatedIds = known.sent.map(({ config }) => config.vmId)
      for (const vmId of [...(await locks.ids()), ...replicatedIds, ...known.arrived.map(each => each.vmId)]) {
        const vm = vms.find(vmId)
        const earlier = vm && !holdings.has(identityOf(vm)) && (await derive(vm, known))
        if (earlier) holdings.set(identityOf(vm), earlier.holding)
      }
      return holdings
    },
  }
}

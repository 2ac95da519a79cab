import { inTurnsByKey } from '../../../core/lib/in-turn.ts'
import { oneByOne } from '../../../core/lib/together.ts'
import type { RunContext } from '../../../core/workers/workers.ts'
import type { StoredVm } from '../../../vms/recoverable/recoverable.port.ts'
import { BY_THE_SERVICE } from '../../standby/standby.context.ts'
import { type PlanContext, startUnlessRunning } from '../plan.context.ts'
import type { Holding } from './holder.kind.ts'
import { identityOf, type Lock, lockOf, settingsOf } from './holder.rules.ts'
import type { HolderStore } from './holder.store.ts'

export const SOON_MS = 2_000

export type Enforcer = ReturnType<typeof createEnforcer>

const connectedNicIds = ({ config }: StoredVm) => config.nics.flatMap(nic => (nic.connected === false ? [] : nic.id))

/** Makes the VMs of this host follow their holdings. `mayRun` is the question that each start asks. */
export function createEnforcer(context: PlanContext, store: HolderStore, mayRun: (vmId: string) => Promise<boolean>) {
  const { core, replication, vms } = context
  const { workers } = core
  const inTurn = inTurnsByKey()
  /** The identities that leave something to do when their VM changes. */
  const watched = new Set<string>()
  const shown = new Map<string, { identity: string; lock: Lock }>()

  /** A lock that was placed during a deletion would outlive the VM, and refuse its return from the recycle bin. */
  const ownVmsOf = (identity: string) => store.vmsOf(identity).filter(vm => core.owns(vm) && vm.phase === 'ready')

  const setLock = (vmId: string, identity: string, lock: Lock | undefined) => {
    if (shown.get(vmId)?.lock === lock) return
    if (lock === undefined) shown.delete(vmId)
    else shown.set(vmId, { identity, lock })
    vms.control.setStartLock(vmId, lock)
    if (vms.own(vmId)) core.events.resource('vms', vmId, 'updated')
  }

  /** Places and lifts the holds. It never waits for a VM, so a task of that VM can call it. */
  const show = (identity: string) =>
    inTurn(identity, async () => {
      const holding = await store.get(identity)
      const lock = lockOf(holding)
      if (lock || holding?.startUntil || holding?.nicIds.length) watched.add(identity)
      else watched.delete(identity)
      for (const [vmId, was] of shown)
        if (was.identity === identity && !vms.own(vmId)) setLock(vmId, identity, undefined)
      for (const { id } of ownVmsOf(identity)) setLock(id, identity, lock)
      return holding
    })

  const setConnected = async (vm: StoredVm, nicIds: readonly string[], connected: boolean) => {
    for (const { id } of vm.config.nics.filter(nic => nicIds.includes(nic.id))) {
      await core.tasks.preempt(vm.id, 'vm.backup')
      await core.tasks.whenFree(vm.id, workers.signal, () => vms.control.setConnected(vm.id, id, connected))
    }
  }

  const isLive = async (vm: StoredVm) => connectedNicIds(vm).length > 0 && !(await vms.isOffNow(vm.id))

  /** It keeps running, because it may have the only copy of its last writes. */
  const isolate = async (vm: StoredVm, { copies }: Holding) => {
    if (await isLive(vm)) {
      const nicIds = connectedNicIds(vm)
      await store.change(identityOf(vm), now => now && { ...now, nicIds: [...new Set([...now.nicIds, ...nicIds])] })
      await setConnected(vm, nicIds, false)
    }
    const current = await replication.ofVm(vm.id)
    if (current === undefined || !copies.some(({ id, isSpent }) => isSpent && id === current.id)) return
    await store.change(identityOf(vm), now => now && { ...now, settings: settingsOf(current.config) })
    await replication.remove(current.id, { keepsStandby: true })
  }

  /** Undoes what a failover did to a VM that this site holds again. False if it is too early for that. */
  const restore = async (vm: StoredVm, { nicIds, startUntil }: Holding, signal: AbortSignal) => {
    if (nicIds.length > 0 && !(await mayRun(vm.id))) return false
    await setConnected(vm, nicIds, true)
    if (startUntil === null) return true
    // A guest completes a shutdown that is no longer needed.
    if (!(await vms.isOffNow(vm.id))) return Date.now() >= Date.parse(startUntil)
    if (!(await mayRun(vm.id))) return false
    const task = await startUnlessRunning(context, vm.id, BY_THE_SERVICE, signal)
    // A failed task of the service raises an alert.
    if (task !== undefined) await core.tasks.wait(task.id, signal)
    return true
  }

  const enforce = async (identity: string, { signal, again }: RunContext) => {
    await vms.whenKnown()
    const holding = await show(identity)
    const own = ownVmsOf(identity)
    if (holding === undefined || own.length === 0 || !watched.has(identity)) return
    if (holding.siteId !== null) return await oneByOne(own, vm => isolate(vm, holding))
    if (holding.handover !== null) return
    for (const vm of own) if (!(await restore(vm, holding, signal))) return again(SOON_MS)
    await store.change(identity, now =>
      now && now.since === holding.since && !lockOf(now) ? { ...now, nicIds: [], startUntil: null } : undefined,
    )
  }
  const worker = workers.addKeyed('start-locks', {
    title: 'Completing failovers to other sites',
    mayHang: true,
    run: enforce,
  })

  vms.onDeletion(async vmId => {
    setLock(vmId, '', undefined)
    if (await store.locks.has(vmId)) await store.locks.delete(vmId)
  })

  /** A VM can start, get an adapter, arrive from another host, or be restored with such an identity. */
  const followVms = () => {
    const stop = core.events.subscribe(
      undefined,
      event => {
        const vm = event.type === 'resource' && event.kind === 'vms' ? vms.own(event.id) : undefined
        if (vm !== undefined && watched.has(identityOf(vm))) worker.wake(identityOf(vm))
      },
      followVms,
    )
    workers.signal.addEventListener('abort', stop)
  }

  return { ...worker, show, isLive, followVms }
}

import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { isSameValue } from '../../core/kinds/unknown-fields.ts'
import { newId } from '../../core/lib/id.ts'
import type { Lease } from '../../model/members/failover.schema.ts'
import type { FailoverPort, OwnVm } from '../../vms/failover/failover.port.ts'
import { hasQuorumWithout, type Times } from './failover.rules.ts'
import type { FailoverStore } from './failover.store.ts'
import type { GuardDriver } from './guard/guard.driver.ts'
import {
  type Draft,
  type Eviction,
  evictionOf,
  type Instruction,
  isMarked,
  onlyNarrows,
  union,
} from './guard/guard.rules.ts'
import type { Protections } from './protection.ts'

/**
 * The service's part of self-fencing. It decides which VMs the lease covers, starts them only while the lease is valid,
 * and recovers them after a failure. The guard renews the lease and enforces it.
 */
export interface SelfFencing {
  /** Tells the guard what the lease should contain. Throws when that needs quorum, and there is none. */
  review(): Promise<void>
  /** To be called when the lease of this host has changed in its copy of the store. */
  noteLease(lease: Lease | undefined): void
  /** Resolves with true once no VM of this host is protected any more. To be repeated until then. */
  withdraw(): Promise<boolean>
  /** Whether VMs may start here: others have not taken them over. */
  holdsLease(): boolean
  /** Whether other hosts may restart this VM when this host goes silent. */
  covers(vmId: string): Promise<boolean>
  /** Keeps these VMs in the lease, and off. Those that the next call leaves out are recovered. */
  keepOff(vmIds: readonly string[]): void
  evict(eviction: Eviction): void
  /** The VMs of this host, as the hypervisor reported them last. */
  ownVms(): readonly OwnVm[] | undefined
  /** Whether the set of running VMs differs from the one that the guard knows. */
  isOutdated(): boolean
  /** Why this host has no guard, as of the last review. */
  guardProblem(): string | undefined
  /** Whether the result of the last review is in the store. */
  isPublished(): Promise<boolean>
}

export function createSelfFencing(options: {
  core: Pick<Core, 'hostId' | 'log'>
  store: FailoverStore
  guard: GuardDriver
  times: Times
  protections: Protections
  vms(): FailoverPort
  members(): Promise<readonly { id: string; voter: boolean }[]>
  generation(): number
  /** The id of the etcd cluster; undefined until this host has a copy of it. */
  etcdCluster(): string | undefined
  /** Why this host must keep its VMs without quorum for now. */
  whySuspended(): Promise<string | undefined>
  isShuttingDown(): boolean
  /** The BMC through which other hosts may power this one off. */
  bmcId(): Promise<string | undefined>
  /** Whether other hosts can revoke the access of this one to all disks of these VMs. */
  hasStorageFence(vmIds: readonly string[]): Promise<boolean>
}): SelfFencing {
  const { core, store, guard, times, protections, vms } = options
  const { hostId, log } = core
  /** The last renewal that has reached the copy of the store, after every takeover before it, and when it was sent. */
  let held: { yields: boolean; at: number } | undefined
  /** VMs that ran here before the host failed, or was fenced. */
  const toResume = new Set<string>()
  let keptOff: readonly string[] = []
  let restoring: Promise<void> | undefined
  let wasMember = false
  let guardProblem: string | undefined
  /** The id of the guard's last fencing that this service knows of. */
  let fencingId: string | undefined
  let isResuming = false
  let seen: readonly OwnVm[] | undefined

  /** While the hypervisor does not respond, its VMs may run. Undefined before its first response. */
  const ownVms = () => {
    try {
      seen = vms().ownVms()
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
    }
    return seen
  }
  const running = () => (ownVms() ?? []).flatMap(({ id, isOn }) => (isOn ? [id] : []))
  const runningProtected = () =>
    (ownVms() ?? []).flatMap(({ id, isOn, isRestarting }) =>
      (isOn || isRestarting) && protections.of(id) === null ? id : [],
    )
  const ordered = () => {
    const order = guard.order()
    return order?.action === 'renew' ? order.lease.vmIds : []
  }
  const leased = async () => union((await store.lease(hostId))?.vmIds ?? [], ordered(), guard.state().term?.vmIds ?? [])

  const holdsLease = () => {
    const { term, paused, fencing } = guard.state()
    if (held === undefined || paused !== undefined || fencing !== undefined) return false
    return (!held.yields && term === undefined) || guard.now() - held.at < times.startMs
  }

  /** The previous service, or the previous boot, may have left VMs to recover. */
  const readPrevious = async () => {
    for (const id of await leased()) toResume.add(id)
    // On any other host, a later lease may be stored than its copy of the store shows.
    if ((await store.lease(hostId))?.yields === false && !hasQuorumWithout(hostId, await options.members()))
      held ??= { yields: false, at: Number.NEGATIVE_INFINITY }
  }
  const restore = () => {
    restoring ??= readPrevious().catch(error => {
      restoring = undefined
      throw error
    })
    return restoring
  }

  /** After a renewal, this host knows which VMs others have taken over. */
  const resume = () => {
    const ids = [...toResume].filter(id => !keptOff.includes(id))
    if (ids.length === 0 || isResuming) return
    isResuming = true
    const before = { fencingId, keptOff }
    vms()
      .resume(ids)
      .then(
        () => {
          if (fencingId === before.fencingId && keptOff === before.keptOff) for (const id of ids) toResume.delete(id)
        },
        error => log.warn({ err: error }, 'VMs that were running before this host failed cannot be restarted yet'),
      )
      .finally(() => {
        isResuming = false
      })
  }

  /**
   * Call it after looking at the VMs, so that one which the guard has killed is not taken for one that was shut down.
   * Returns the id of the fencing once the hypervisor reports its VMs as off.
   */
  const noteFencing = (): string | undefined => {
    const { fencing } = guard.state()
    if (fencing === undefined) return undefined
    fencingId = fencing.id
    for (const id of fencing.vmIds) toResume.add(id)
    return running().some(id => fencing.vmIds.includes(id)) ? undefined : fencing.id
  }

  /** Why this host has no guard. One that has a term is back soon, or the watchdog resets the host. */
  const startGuard = (): Promise<string | undefined> =>
    guard.start().then(
      () => undefined,
      error => {
        if (guard.state().term !== undefined) return undefined
        return `It cannot fence itself: ${error instanceof Error ? error.message : String(error)}`
      },
    )

  const draftLease = async (isEnabled: boolean): Promise<Draft> => {
    if (isEnabled) await protections.update(ownVms() ?? [])
    const protectedIds = runningProtected()
    noteFencing()
    // Others may have taken over VMs that ran here without a guard.
    if (!holdsLease() && guard.state().term === undefined) for (const id of protectedIds) toResume.add(id)
    // Without a response from the hypervisor, the VMs of the last order may still run.
    const wanted = union(seen === undefined ? ordered() : protectedIds, toResume)
    const canBeReplaced = hasQuorumWithout(hostId, await options.members())
    const suspension = canBeReplaced ? await options.whySuspended() : undefined
    const bmcId = await options.bmcId()
    const vmIds = isEnabled ? union(wanted, await vms().arriving()) : []
    const pausesEarly = await options.hasStorageFence(vmIds)
    return {
      format: 1,
      hostId,
      generation: options.generation(),
      yields: canBeReplaced && suspension === undefined,
      vmIds,
      problem: suspension ?? null,
      shuttingDown: options.isShuttingDown(),
      ...(bmcId !== undefined && { bmcId }),
      ...(pausesEarly && { pausesEarly }),
    }
  }

  const instructionFor = async (isEnabled: boolean): Promise<Instruction> => {
    const lease = await draftLease(isEnabled)
    const cluster = options.etcdCluster()
    if (cluster === undefined)
      throw new ApiError('unavailable', 'This host is still loading the cluster configuration.')
    return { action: 'renew', lease, cluster, afterFencing: noteFencing() }
  }
  const give = (wanted: Instruction, eviction = evictionOf(guard.order())) => {
    const order = guard.order()
    const instruction = eviction && wanted.action === 'renew' ? { ...wanted, eviction } : wanted
    if (!isSameValue(order, { ...instruction, id: order?.id })) guard.setOrder({ ...instruction, id: newId() })
  }

  /**
   * Renewals keep other hosts from restarting the VMs, so a host that cannot start them itself must not begin to send
   * any. It can only when its copy of the store is current.
   */
  const instruct = async (isEnabled: boolean) => {
    const [before, next] = [guard.order(), await instructionFor(isEnabled)]
    if (onlyNarrows(before, next)) return give(next)
    await store.catchUp(hostId)
    // The last renewals before a power failure may not have reached the copy.
    if (before === undefined) for (const id of await leased()) toResume.add(id)
    give(await instructionFor(isEnabled))
  }

  /** The lease of a host without a guard covers no VMs, and says why. */
  const renewUnguarded = async (problem: string) => {
    guard.setOrder(undefined)
    const lease = { ...(await draftLease(true)), vmIds: [], problem, turn: newId() }
    const at = guard.now()
    if ((await store.replace(lease, (await store.storedLease(hostId))?.revision ?? 0)) === undefined) return
    held = { yields: lease.yields, at }
    resume()
  }

  return {
    holdsLease,
    guardProblem: () => guardProblem,
    covers: async vmId => (await leased()).includes(vmId),

    ownVms,

    keepOff(vmIds) {
      keptOff = vmIds
      for (const id of vmIds) toResume.add(id)
    },

    evict(eviction) {
      const order = guard.order()
      if (order !== undefined) give(order, eviction)
    },

    isOutdated() {
      const [ids, known] = [runningProtected(), ordered()]
      return guard.order() !== undefined && (ids.length !== known.length || ids.some(id => !known.includes(id)))
    },

    async isPublished() {
      const order = guard.order()
      return order === undefined || (await store.lease(hostId))?.guard?.orderId === order.id
    },

    async review() {
      await restore()
      wasMember = true
      guardProblem = await startGuard()
      await (guardProblem === undefined ? instruct(true) : renewUnguarded(guardProblem))
    },

    noteLease(lease) {
      if (lease === undefined || isMarked(lease)) held = undefined
      // The time in the lease of another order may be that of another boot.
      else if (lease.guard !== undefined && lease.guard.orderId === guard.order()?.id) {
        held = { yields: lease.yields, at: lease.guard.sentAt }
        if (wasMember && holdsLease()) resume()
        if (guard.now() - held.at < times.startMs) guard.heartbeat()
      }
    },

    async withdraw() {
      const hasGuard = guard.order() !== undefined || guard.state().term !== undefined
      if (!hasGuard && !wasMember && (await store.lease(hostId)) === undefined) return true
      await restore()
      const isMember = (await options.members()).some(({ id }) => id === hostId)
      if (hasGuard && (await startGuard()) === undefined) {
        if (isMember) await instruct(false)
        else give({ action: 'end', hasLeftInOrder: wasMember })
        const { fulfilled, fencing } = guard.state()
        if (fulfilled !== guard.order()?.id || noteFencing() !== fencing?.id) return false
      }
      // It has lost its membership with a restart of the service. The others still have its lease, and restart the VMs.
      if (!isMember && !wasMember) toResume.clear()
      await guard.stop()
      await store.remove(hostId)
      held = undefined
      wasMember = false
      resume()
      return true
    },
  }
}

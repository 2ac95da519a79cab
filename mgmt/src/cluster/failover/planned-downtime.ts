import type { Core } from '../../core/api/ports.ts'
import { openSingleton, type Revised } from '../../core/kinds/record-store.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { Lease } from '../../model/members/failover.schema.ts'
import { planRecord } from '../../updates/rolling/rolling.kind.ts'
import { hostGoingDown } from '../../updates/rolling/rolling.rules.ts'
import { memberStore } from '../membership/member.store.ts'
import { losesQuorum } from './failover.rules.ts'
import type { FailoverStore } from './failover.store.ts'

const POLL_MS = 100

/**
 * A planned reboot or shutdown can cost the cluster its quorum, as it always does for the voting host in a two-host
 * cluster. The other hosts could not renew their leases and would pause their VMs, so they suspend self-fencing first:
 * they store a lease that forbids taking over their VMs.
 */
export interface PlannedDowntime {
  /** Why this host suspends self-fencing, as a sentence for operators. */
  whySuspended(): Promise<string | undefined>
  /** Whether another host is going down, or is down, as planned. */
  includes(hostId: string): Promise<boolean>
  /** Calls `changed` when that may have changed, until `signal` is aborted. */
  watch(changed: () => void, signal: AbortSignal): Promise<void>
  /**
   * For a host that has announced its shutdown: resolves when the others have suspended self-fencing, if they need to.
   */
  untilOthersSuspend(signal: AbortSignal): Promise<void>
}

export function createPlannedDowntime(options: {
  core: Pick<Core, 'hostId' | 'log' | 'store'>
  store: FailoverStore
  wouldPause(lease: Lease): boolean
}): PlannedDowntime {
  const { core, store } = options
  const members = memberStore(core.store)
  const plans = openSingleton(core.store, planRecord)

  /** The other hosts that are going down, or are down, as planned. */
  const plannedIds = async (): Promise<string[]> => {
    const announced = (await store.leases()).flatMap(({ lease }) => (lease.shuttingDown ? [lease.hostId] : []))
    const plan = (await plans.get())?.value
    const all = [...announced, plan && hostGoingDown(plan)]
    return all.filter((id): id is string => id !== undefined && id !== core.hostId)
  }

  return {
    includes: async hostId => (await plannedIds()).includes(hostId),

    async whySuspended() {
      const [all, ids] = [await members.list(), await plannedIds()]
      const names = all.filter(({ id, voter }) => voter && ids.includes(id)).map(({ name }) => name)
      if (names.length === 0 || !losesQuorum(all, ids)) return undefined
      return `Failover is suspended during the planned downtime of ${names.join(' and ')}, which leaves the cluster without quorum. Its VMs keep running.`
    },

    async watch(changed, signal) {
      const announced = new Set<string>()
      const noteLease = (hostId: string, found: Revised<Lease> | undefined) => {
        const isShuttingDown = found?.value.shuttingDown === true
        if (isShuttingDown === announced.has(hostId)) return
        if (isShuttingDown) announced.add(hostId)
        else announced.delete(hostId)
        changed()
      }
      await store.followLeases(noteLease, { signal, log: core.log })
      await plans.follow(changed, { signal, log: core.log })
    },

    async untilOthersSuspend(signal) {
      const all = await members.list()
      const down = [core.hostId, ...(await plannedIds())]
      if (!losesQuorum(all, down)) return
      // The leases decide, not the status of members: a host that has just returned still counts as unreachable.
      const haveSuspended = async () =>
        (await store.leases()).every(({ lease }) => down.includes(lease.hostId) || !options.wouldPause(lease))
      await pollUntil(haveSuspended, { everyMs: POLL_MS, signal })
    },
  }
}

/** When a host is powered off through its BMC, and by whom. None of this affects safety, only needless outages. Pure. */

import type { Lease } from '../../../model/members/failover.schema.ts'
import { losesQuorum, type Observer, type Times, takeOverDelayOf, type Watch } from '../failover.rules.ts'
import type { StoredBmc } from './bmc.schema.ts'

export const BMC_TIMES = {
  /** A lease that is unchanged for this long is marked. */
  silentMs: 5_000,
  /** After the mark, its host has this long to renew it, or to respond. */
  graceMs: 2_000,
  /** An observer whose own renewals stop for longer than an election takes has seen an outage, and counts anew. */
  outageMs: 10_000,
  /** For reading the state of a BMC, which takes several requests. */
  readMs: 15_000,
  /** A command is not sent later than this after the cluster has agreed to it. */
  commandMs: 5_000,
  /** For the power to read as off. */
  confirmMs: 20_000,
  pollMs: 250,
  /** Between attempts to power a host on, and for how long they are made. */
  retryMs: 5_000,
  powerOnMs: 300_000,
  checkMs: 60_000,
}

/** The shortest time from the last renewal of a host until its VMs are taken over. */
export const BMC_DELAY_MS = BMC_TIMES.silentMs + BMC_TIMES.graceMs

/** Whether the BMC has passed its last check, and the host has confirmed that it is still the same server. */
export const isUsable = (bmc: Pick<StoredBmc, 'id' | 'problem'> | undefined, lease: Pick<Lease, 'bmcId'>): boolean =>
  bmc !== undefined && bmc.problem === null && lease.bmcId === bmc.id

export function isRenewing(watch: Watch, hostId: string, now: number): boolean {
  const seen = watch.get(hostId)
  return seen !== undefined && !seen.lease.fenced && now - seen.since < BMC_TIMES.silentMs
}

/** Whether the observer fences a host: it is the first other one with a live lease and a working service. */
export function isInChargeOf(hostId: string, watch: Watch, observer: Observer): boolean {
  const able = [...watch].filter(
    ([id, { lease }]) => id !== hostId && isRenewing(watch, id, observer.now) && !lease.guard?.isUnattended,
  )
  return able.map(([id]) => id).sort()[0] === observer.hostId
}

/**
 * The host that may be fenced early. When several fall silent together, the network or an election is the likely
 * cause, so none is. Nor is one that the quorum may depend on.
 */
export function hostToFence(
  watch: Watch,
  observer: Observer,
  members: readonly { id: string; voter: boolean }[],
  times: Times,
): string | undefined {
  const { now } = observer
  const allSilent = [...watch.values()].filter(
    ({ lease, since }) =>
      !lease.fenced && !isRenewing(watch, lease.hostId, now) && now - since < takeOverDelayOf(lease, times),
  )
  if (allSilent.length !== 1) return undefined
  const down = members.flatMap(({ id }) => (isRenewing(watch, id, now) ? [] : [id]))
  return losesQuorum(members, down) ? undefined : allSilent[0]?.lease.hostId
}

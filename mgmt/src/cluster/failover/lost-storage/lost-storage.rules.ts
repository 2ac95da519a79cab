/** When a host gives up VMs that have lost their storage. None of this affects safety, only needless outages. Pure. */
import { losesQuorum, type Observer, type Times, type Watch } from '../failover.rules.ts'

/** A client's retries are at most this far apart. */
const LONGEST_BACKOFF_MS = 120_000

/** Whether a host renews its lease and has a working service, so that what it has reported is current. */
export function isWorking(watch: Watch, hostId: string, now: number, times: Times): boolean {
  const seen = watch.get(hostId)
  return seen !== undefined && !seen.lease.fenced && !seen.lease.guard?.isUnattended && now - seen.since < times.startMs
}

/**
 * When a VM is given up, if its pool stays lost and the offer of another host stands. A late offer means that the
 * storage itself was down. Hosts then reconnect one by one, and the longer it was down, the further apart.
 */
export function dueAt(lostAt: number, offeredAt: number, { lostPool: { offlineMs, offerMs } }: Times): number {
  const backoffMs = Math.min(LONGEST_BACKOFF_MS, 2 * (offeredAt - lostAt - offlineMs))
  return Math.max(lostAt + offlineMs, offeredAt + Math.max(offerMs, backoffMs))
}

export interface ResetSituation {
  readonly members: readonly { id: string; voter: boolean; isSilent?: boolean | undefined }[]
  readonly watch: Watch
  isInContact(hostId: string): boolean
  /** The hosts that offer to take the VMs over. */
  readonly offerIds: readonly string[]
  /** The other hosts that are about to reset themselves, each with the host that it relies on. */
  readonly resets: ReadonlyMap<string, string>
}

/** The host that stays up while the observer resets itself, or why it must not, as text that follows "because". */
export function judgeReset(
  { members, watch, isInContact, offerIds, resets }: ResetSituation,
  { hostId, now }: Observer,
  times: Times,
): { survivorId: string } | { obstacle: string } {
  const survivorId = offerIds.find(id => !resets.has(id))
  const isReliedOn = [...resets].some(([id, survivor]) => survivor === hostId && !watch.get(id)?.lease.fenced)
  if (survivorId === undefined || isReliedOn) return { obstacle: 'another host is being reset' }
  const down = members.map(({ id }) => id).filter(id => resets.has(id) || !isWorking(watch, id, now, times))
  // A voter that renews its lease from beyond a split is only silent for the leader of etcd. It votes in the election
  // that follows the reset.
  const voters = members.map(({ id, voter, isSilent }) => ({ id, voter, isSilent: isSilent && isInContact(id) }))
  return losesQuorum(voters, [hostId, ...down]) ? { obstacle: 'the cluster would lose quorum' } : { survivorId }
}

const list = new Intl.ListFormat('en-GB')

/** Text that follows "because". */
export function workingVmsObstacle(names: readonly string[]): string {
  const shown = names.length > 4 ? [...names.slice(0, 3), `${names.length - 3} more`] : names
  return `other VMs still run there. Migrate or shut down ${list.format(shown)}`
}

export function lossStatus(loss: { poolNames: readonly string[]; isOffered: boolean; obstacle: string | undefined }) {
  const pools = list.format(loss.poolNames.map(name => `"${name}"`))
  const lost = `Protected VMs have lost ${pools === '' ? 'their storage' : `access to ${pools}`}.`
  if (!loss.isOffered) return `${lost} No other host has both access and capacity for them, so they wait.`
  if (loss.obstacle === undefined) return `${lost} They are about to restart on other hosts.`
  return `${lost} They have pending writes, so they can only restart elsewhere after a reset of the host. It is not reset, because ${loss.obstacle}.`
}

import type { FailoverState, Lease } from '../../model/members/failover.schema.ts'
import type { ClusterMember } from '../cluster.schema.ts'
import type { StoredBmc } from './bmc/bmc.schema.ts'
import { BMC_DELAY_MS, isUsable } from './bmc/power-fencing.rules.ts'
import { type Times, takeOverDelayOf } from './failover.rules.ts'

type Member = Pick<ClusterMember, 'id' | 'name' | 'status' | 'voter'>
type Bmc = Pick<StoredBmc, 'id' | 'problem'>
type HostReport = FailoverState['hosts'][number]

/** How many more voting hosts may fail before the cluster loses its quorum; negative when it has lost it. */
export function spareVotes(members: readonly Pick<ClusterMember, 'status' | 'voter' | 'silentVoter'>[]): number {
  const voters = members.filter(({ voter, silentVoter }) => voter || silentVoter)
  const responding = voters.filter(({ voter, status }) => voter && status !== 'unreachable').length
  return responding - (Math.floor(voters.length / 2) + 1)
}

/** Why no VM of a host would restart if it failed now, whatever the other hosts have free. */
export function whyNoFailoverOf(
  hostId: string,
  members: readonly Pick<ClusterMember, 'id' | 'status' | 'voter' | 'silentVoter'>[],
  lease: Pick<Lease, 'problem'> | undefined,
): string | undefined {
  if (spareVotes(members) < 0) return 'There is no failover without quorum.'
  const after = members.map(each => (each.id === hostId ? { ...each, status: 'unreachable' as const } : each))
  if (spareVotes(after) < 0)
    return 'The cluster loses quorum if its host fails, and there is no failover without quorum.'
  return lease?.problem ?? undefined
}

const counted = (count: number) => `${count} protected ${count === 1 ? 'VM' : 'VMs'}`

function ofFailedHost(listed: number, remaining: number, canRestart: boolean): string {
  if (remaining === 0) return `Not responding.${listed > 0 ? ' Other hosts have taken over its protected VMs.' : ''}`
  return canRestart
    ? `Not responding. ${counted(remaining)} ${remaining === 1 ? 'is' : 'are'} waiting to restart on other hosts.`
    : `Not responding. Its ${counted(remaining)} cannot restart on other hosts without quorum.`
}

function fencingOf(
  lease: Pick<Lease, 'yields' | 'guard' | 'bmcId' | 'pausesEarly'> | undefined,
  bmc: Bmc | undefined,
  times: Times,
): Pick<HostReport, 'watchdog' | 'fencing' | 'failoverSeconds'> {
  const watchdog = lease?.guard === undefined ? null : lease.guard.hasHardwareWatchdog ? 'hardware' : 'software'
  if (!lease?.yields) return { watchdog, fencing: null, failoverSeconds: null }
  if (isUsable(bmc, lease)) return { watchdog, fencing: 'bmc', failoverSeconds: Math.ceil(BMC_DELAY_MS / 1000) }
  if (lease.pausesEarly) return { watchdog, fencing: 'storage', failoverSeconds: times.storage.revokeMs / 1000 }
  return { watchdog, fencing: 'watchdog', failoverSeconds: Math.ceil(takeOverDelayOf(lease, times) / 1000) }
}

/**
 * The state of high availability on each host. A lease is only as current as its last renewal: that of a failed host
 * still lists the VMs that others have taken over. `countOn` returns how many of these VMs still belong to a host.
 */
export function hostReports(
  members: readonly Member[],
  leases: readonly Pick<Lease, 'hostId' | 'yields' | 'vmIds' | 'problem' | 'guard' | 'bmcId' | 'pausesEarly'>[],
  countOn: (hostId: string, vmIds: readonly string[]) => number,
  times: Times,
  bmcOf: (hostId: string) => Bmc | undefined = () => undefined,
): HostReport[] {
  const hasQuorum = spareVotes(members) >= 0
  return members.map(({ id, name, status }) => {
    const lease = leases.find(({ hostId }) => hostId === id)
    const { vmIds = [], yields = false } = lease ?? {}
    const remaining = countOn(id, vmIds)
    const responds = status !== 'unreachable'
    const host = { id, name, responds, ...fencingOf(lease, bmcOf(id), times) }
    const interrupted = (problem: string) => ({ ...host, vms: 0, awaitingRestart: remaining, problem })
    if (!responds && hasQuorum && !yields && remaining > 0)
      return interrupted(`Not responding. Failover was suspended for it, so it keeps its ${counted(remaining)}.`)
    if (!responds) return interrupted(ofFailedHost(vmIds.length, remaining, hasQuorum && yields))
    if (!hasQuorum && yields && remaining > 0)
      return interrupted(
        `No quorum. It keeps ${counted(remaining)} ${lease?.guard ? 'paused' : 'off'} until quorum is restored.`,
      )
    const problem = lease === undefined ? 'High availability is not active on it yet.' : lease.problem
    return { ...host, vms: remaining, awaitingRestart: 0, problem }
  })
}

import type { Lease } from '../../model/members/failover.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { ClusterMember } from '../cluster.schema.ts'
import { spareVotes } from '../failover/report.rules.ts'
import type { AffectedVm } from './map.schema.ts'

export interface Situation {
  /** Undefined for a standalone host. */
  readonly members: readonly Pick<ClusterMember, 'id' | 'status' | 'voter' | 'silentVoter'>[] | undefined
  /** The leases of the current generation; undefined while high availability is disabled. */
  readonly leases: readonly Pick<Lease, 'hostId' | 'yields' | 'vmIds' | 'problem'>[] | undefined
  readonly vms: readonly {
    readonly id: string
    readonly name: string
    readonly state: Pick<Vm['state'], 'hostId' | 'power' | 'highAvailability'>
  }[]
}

export interface Failure {
  keepsQuorum: boolean | null
  /** The VMs for which a failover would look for a host, in start order. */
  restarting: string[]
  others: AffectedVm[]
}

/** What the failure of hosts does, apart from where their protected VMs go. It follows the leases, as a failover does. */
export function judgeFailure(hostIds: readonly string[], { members, leases, vms }: Situation): Failure {
  const after = members?.map(member =>
    hostIds.includes(member.id) ? { ...member, status: 'unreachable' as const } : member,
  )
  const keepsQuorum = after === undefined ? null : spareVotes(after) >= 0
  const running = vms.filter(({ state }) => !['off', 'crashed', 'unknown'].includes(state.power))
  const own = running.filter(({ state }) => hostIds.includes(state.hostId))
  const failed = leases?.filter(each => hostIds.includes(each.hostId)) ?? []
  const restarting = failed.flatMap(({ hostId, yields, vmIds }) =>
    keepsQuorum && yields ? vmIds.filter(id => own.some(vm => vm.id === id && vm.state.hostId === hostId)) : [],
  )

  const whyNot = ({ hostId, highAvailability }: Situation['vms'][number]['state']): string => {
    if (members === undefined) return 'The host is not in a cluster.'
    if (leases === undefined) return 'High availability is disabled.'
    if (!keepsQuorum) return 'There is no failover without quorum.'
    const lease = failed.find(each => each.hostId === hostId)
    return highAvailability?.reason ?? lease?.problem ?? 'High availability is not active for it yet.'
  }
  const stopped = own
    .filter(({ id }) => !restarting.includes(id))
    .map(({ id, name, state }): AffectedVm => {
      return { id, name, hostId: state.hostId, outcome: 'stops', targetId: null, reason: whyNot(state) }
    })

  const fencing = keepsQuorum === false ? (leases ?? []).filter(each => !failed.includes(each) && each.yields) : []
  const fenced = new Map(fencing.map(each => [each.hostId, new Set(each.vmIds)]))
  const paused = running
    .filter(({ id, state }) => fenced.get(state.hostId)?.has(id))
    .map(({ id, name, state }): AffectedVm => {
      const reason = 'A host without quorum pauses its protected VMs, so that none runs twice.'
      return { id, name, hostId: state.hostId, outcome: 'pauses', targetId: null, reason }
    })
  return { keepsQuorum, restarting, others: [...stopped, ...paused] }
}

import { findSuccessor } from '../../core/store/replicated/successor.ts'
import type { Endpoint, EtcdClient } from '../../system/etcd/client.ts'
import type { RemovalNotices } from '../trust/removal-notice.ts'
import type { ClusterConditions } from '../voters/voters.ts'
import type { LocalMember } from './local-member.ts'
import { endpointsOf } from './member.addresses.ts'
import type { Member } from './member.store.ts'

/** A cluster that some hosts have continued without this one. */
export interface Successor {
  generation: number
  endpoint: Endpoint
}

/**
 * Finds out whether quorum was forced without this host. Its own quorum proves nothing: it may be the only voter, or
 * have returned together with another one. It asks etcd, because the API refuses a host that was removed.
 */
export function successorSearch(local: LocalMember, client: EtcdClient, notices: Pick<RemovalNotices, 'ask'>) {
  const { hostId } = local
  /** The members that have denied it since this host last gained quorum. */
  const denying = new Set<string>()
  local.onWritable(() => local.writable() !== true && denying.clear())
  let turn = 0

  // Whether a member votes is unknown here: it may do so in that cluster.
  const endpointsAt = (members: readonly Member[]) =>
    endpointsOf(
      members.map(member => ({ ...member, voter: true })),
      hostId,
    )

  const ask = async (endpoints: readonly Endpoint[], withQuorum: boolean): Promise<Successor | undefined> => {
    const { current } = local
    const cluster = current?.store.cluster()
    if (current === undefined || cluster === undefined) return undefined
    const own = { cluster, generation: current.membership.generation }
    const asked = endpoints.map(async endpoint => {
      const generation = await findSuccessor(client, endpoint, own, withQuorum)
      if (generation !== undefined) return { generation, endpoint }
      if (local.writable() === true) denying.add(endpoint.hostId)
      throw new Error('it has not continued the cluster')
    })
    const found = await Promise.any(asked).catch(() => undefined)
    if (found !== undefined) denying.clear()
    return found
  }

  return {
    /** Asks all members for a cluster that this host can follow. */
    amongAll: (members: readonly Member[]) => ask(endpointsAt(members), true),

    /** The same for one member after another. */
    async next(members: readonly Member[], surroundings: Pick<ClusterConditions, 'contactOf' | 'unknownEndpoints'>) {
      const { contactOf, unknownEndpoints } = surroundings
      const isCutOff = local.writable() !== true
      // Including its own member: this service may have been interrupted just after it had continued the cluster, and
      // others may follow that already.
      const asked = members.filter(({ id }) => isCutOff || id !== hostId)
      const member = asked[turn++ % Math.max(1, asked.length)]
      if (member === undefined) return undefined
      const { responds, since } = contactOf(member.id)
      const found = await ask([...endpointsAt([member]), ...unknownEndpoints], true)
      // A host without a vote runs no etcd that could respond.
      if (found === undefined && !isCutOff && !member.voter && responds && since !== null) denying.add(member.id)
      return found
    },

    /** Also true for a cluster that has lost its quorum, whose VMs keep running. Costs nothing in a healthy cluster. */
    async isSuperseded(members: readonly Member[]): Promise<boolean> {
      const unsure = members.filter(({ id }) => id !== hostId && !denying.has(id))
      // The etcd of a cluster that has locked this host out does not respond to it.
      const [successor, isRemoved] = await Promise.all([ask(endpointsAt(unsure), false), notices.ask(unsure)])
      return successor !== undefined || isRemoved
    },
  }
}

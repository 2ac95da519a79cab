import type { Endpoint, EtcdClient } from '../../../system/etcd/client.ts'
import type { Peer } from '../../../system/etcd/member.config.ts'
import { addLearner, listMembers, type Member, promoteMember, removeMember } from '../../../system/etcd/members.ts'
import type { Voter, VoterStep } from './voters.plan.ts'

/** A member of etcd with its host. */
export type ListedVoter = Voter & Member

/**
 * The current voters, and the next step according to `votersPlan`. `peers` are all hosts of the cluster, including
 * former ones. Every request fails when the endpoint has a cluster id other than `expected`.
 */
export function voterChanges(client: EtcdClient, endpoint: Endpoint, peers: readonly Peer[], expected?: bigint) {
  const hostOf = (url: string) => peers.find(({ peerUrl }) => peerUrl === url)?.hostId ?? new URL(url).hostname
  const members = async (): Promise<ListedVoter[]> => {
    const { cluster, members: list } = await listMembers(client, endpoint)
    if (expected !== undefined && cluster !== expected) throw new Error(`${endpoint.url} belongs to another cluster`)
    return list.map(member => ({ ...member, hostId: hostOf(member.peerUrl) }))
  }

  return {
    list: members,

    /**
     * Carries out a step; one that was already carried out is ignored. Resolves with the resulting members: a new host
     * starts its own with these, `joins`, and no data.
     */
    async take({ do: verb, hostId }: VoterStep): Promise<Peer[]> {
      const known = (await members()).find(member => member.hostId === hostId)
      if (verb === 'add' && known === undefined) {
        const peer = peers.find(each => each.hostId === hostId)
        if (peer === undefined) throw new Error(`${hostId} is not a host of the cluster`)
        await addLearner(client, endpoint, peer.peerUrl)
      }
      if (verb === 'promote' && known?.isLearner) await promoteMember(client, endpoint, known.id)
      if (verb === 'remove' && known !== undefined) await removeMember(client, endpoint, known.id)
      return await members()
    },
  }
}

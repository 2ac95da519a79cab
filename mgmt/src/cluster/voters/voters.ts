import { votersPlan } from '../../core/store/replicated/voters.plan.ts'
import { voterChanges } from '../../core/store/replicated/voters.ts'
import { type Endpoint, type EtcdClient, EtcdError } from '../../system/etcd/client.ts'
import { memberStatus } from '../../system/etcd/members.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { addressesFor, ownEndpoint, peerOfMember } from '../membership/member.addresses.ts'
import { type Member, memberStore } from '../membership/member.store.ts'
import { findVoters } from './voter.search.ts'
import type { VoterSilence } from './voter.silence.ts'

/** How long a host, or its etcd member, may be unavailable before another host replaces it as a voter. */
const LOST_MS = 10 * 60_000
/** After this time the member of etcd of a voter counts as unavailable. */
const SILENT_MS = 30_000

export interface Contact {
  responds: boolean
  /** Time of its last response, if it does not respond. */
  since: string | null
}

/** Information about the other hosts that is not in their records. */
export interface ClusterConditions {
  contactOf(hostId: string): Contact
  /** Of the members of etcd, which `contactOf` does not include. */
  silence: VoterSilence
  /**
   * Possible endpoints of etcd on hosts that this one does not know, because those that it knows may have left while it
   * was off.
   */
  unknownEndpoints: readonly Endpoint[]
}

/**
 * Reconciles etcd's voters by one step. Every host calls it periodically: it starts and stops its own member, and the
 * host with the etcd leader changes the voters. Each step is idempotent; resolves with whether there may be another
 * one. `client` belongs to the caller, so that an idle cluster does not open new connections each time.
 */
export async function reconcileVoters(
  local: LocalMember,
  client: EtcdClient,
  members: readonly Member[],
  surroundings: ClusterConditions,
): Promise<boolean> {
  const { current, hostId, voter, store } = local
  const self = members.find(({ id }) => id === hostId)
  if (current === undefined || self === undefined) return false
  const peers = members.map(peerOfMember)
  const changesAt = (endpoint: Endpoint) => voterChanges(client, endpoint, peers, current.store.cluster())
  const { unknownEndpoints } = surroundings
  const addresses = addressesFor(members, hostId)
  // Voters that have all moved regain quorum only once they know each other's addresses.
  if (local.writable() !== true && voter.hasData()) await voter.setAddresses(addresses)
  const voters = await findVoters(local, { members, unknownEndpoints, listAt: endpoint => changesAt(endpoint).list() })
  if (voters === undefined) return false
  const listed = voters.find(each => each.hostId === hostId)
  if (listed === undefined) {
    if (local.votes !== false) {
      await voter.stop()
      await voter.erase()
      local.votes = false
    }
    return false
  }
  const known = peers.filter(peer => voters.some(each => each.hostId === peer.hostId))
  const token = current.membership.clusterId
  await voter.start({ hostId, token, peers: known, joins: true, listed }, addresses)
  await voter.setAddresses(addresses)
  local.votes = true
  // The records may be outdated: the leader writes them, and may have changed before it could.
  const own = ownEndpoint(self)
  if (listed.isLearner) return false
  if (!(await memberStatus(client, own).catch(() => undefined))?.isLeader) return false
  return await lead(changesAt(own), { ...surroundings, members, store })
}

interface Leadership extends Pick<ClusterConditions, 'contactOf' | 'silence'> {
  members: readonly Member[]
  store: LocalMember['store']
}

/** Only the host with the etcd leader does this, so that two hosts never change the voters at once. */
async function lead(
  changes: ReturnType<typeof voterChanges>,
  { members, contactOf, silence, store }: Leadership,
): Promise<boolean> {
  const listed = await changes.list()
  const silentMs = await silence(members.filter(({ id }) => listed.some(({ hostId }) => hostId === id)))
  const isSilentFor = (id: string, ms: number) => (silentMs.get(id) ?? 0) > ms
  // A member that was just added has to start first.
  const isSilent = (id: string) =>
    isSilentFor(id, SILENT_MS) && listed.some(({ hostId, isLearner }) => hostId === id && !isLearner)
  const hosts = members
    .filter(({ state }) => state !== 'joining')
    .map(({ id, state, isWitness = false, zone }) => {
      const { responds, since } = contactOf(id)
      const isAway = !responds && since !== null && Date.now() - Date.parse(since) > LOST_MS
      const isLost = isAway || isSilentFor(id, LOST_MS)
      const isLeaving = state === 'leaving'
      return { hostId: id, isAlive: responds, isSilent: isSilent(id), isLeaving, isLost, isWitness, zone }
    })
  // etcd may fail to start on a host that is online, so the first candidate rotates every ten minutes.
  const first = Math.floor(Date.now() / LOST_MS) % Math.max(1, hosts.length)
  // The newest host is the first to stop voting: a host that was offline for a long time knows only the older ones, and
  // needs a voter to find the cluster again.
  const joinedAt = (hostId: string) => members.find(({ id }) => id === hostId)?.joinedAt ?? ''
  const newestFirst = listed.toSorted((a, b) => (joinedAt(a.hostId) < joinedAt(b.hostId) ? 1 : -1))
  const step = votersPlan([...hosts.slice(first), ...hosts.slice(0, first)], newestFirst)
  if (step !== undefined) {
    // etcd refuses a step that is too early: the next round tries again.
    await changes.take(step).catch(error => {
      if (!(error instanceof EtcdError && error.outcome === 'refused')) throw error
    })
  }
  const voters = step === undefined ? listed : await changes.list()
  const records = memberStore(store)
  for (const { id, voter, isSilent: wasSilent = false } of members) {
    const votes = voters.some(({ hostId, isLearner }) => hostId === id && !isLearner)
    const isNowSilent = votes && isSilent(id)
    const found = votes === voter && isNowSilent === wasSilent ? undefined : await records.get(id)
    if (found === undefined) continue
    const { id: _, isSilent: __, ...record } = found.member
    await records.put(id, { ...record, voter: votes, ...(isNowSilent && { isSilent: true }) }, found.revision)
  }
  return step !== undefined
}

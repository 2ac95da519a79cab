import { randomInt } from 'node:crypto'
import { keyOf } from '../../core/kinds/keys.ts'
import { readAll, readShared } from '../../core/kinds/raw-records.ts'
import { withUnknownFields } from '../../core/kinds/unknown-fields.ts'
import { newId } from '../../core/lib/id.ts'
import { retry } from '../../core/lib/retry.ts'
import { fillCluster } from '../../core/store/replicated/fill.ts'
import { firstRevision } from '../../core/store/revisions.ts'
import type { Entry } from '../../core/store/store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { type Endpoint, etcdClient } from '../../system/etcd/client.ts'
import { memberStatus } from '../../system/etcd/members.ts'
import { gossipRecord } from '../gossip/gossip.store.ts'
import { type Content, historyOf } from '../records/branch.rules.ts'
import { encryptedForCluster } from '../records/encryption.ts'
import { writeCertificates } from './authority.ts'
import { forcedQuorumRecord } from './forced-quorum.kind.ts'
import type { LocalMember } from './local-member.ts'
import { addressesFor, endpointsOf, peerOfMember } from './member.addresses.ts'
import { MEMBERS, type MemberRecord, memberKey } from './member.store.ts'
import { type Membership, removeCopy, writeMembership } from './membership.ts'

const START_MS = 30_000
const SYNC_MS = 60_000
const POLL_MS = 100

/** A host's information about itself. */
export type Self = Omit<MemberRecord, 'format' | 'state' | 'voter' | 'isWitness' | 'zone' | 'joinedAt'>

/** Resolves when this member of etcd, the only one so far, accepts changes. */
async function untilLeader(endpoint: Endpoint, { ca, cert, key }: LocalMember['files']): Promise<void> {
  const client = etcdClient({ ca, cert, key })
  const requireLeader = async () => {
    if (!(await memberStatus(client, endpoint)).hasLeader) throw new Error('it has no leader')
  }
  try {
    await retry(requireLeader, { everyMs: POLL_MS, forMs: START_MS })
  } catch (cause) {
    throw new Error('etcd does not start', { cause })
  } finally {
    client.close()
  }
}

/** The record by which returning hosts tell what has changed since the copy that `generation` continues. */
function branchPoint(copy: Content, generation: number, hostId: string): Entry {
  const memberIds = copy.entries.flatMap(({ key }) => (key.startsWith(MEMBERS) ? key.slice(MEMBERS.length) : []))
  const value = { generation, ancestors: historyOf(copy).versions, absentIds: memberIds.filter(id => id !== hostId) }
  return { key: keyOf(forcedQuorumRecord), value, revision: 0, createRevision: 0 }
}

/**
 * Creates a cluster whose only voter is this host, with the content of its store. Until the membership is written,
 * nothing has changed; a crash before leaves files that the next attempt removes.
 */
async function begin(local: LocalMember, self: Self, clusterId: string, generation: number): Promise<void> {
  const { hostId, files, store, voter } = local
  const { current } = local
  const joinedAt = new Date().toISOString()
  const own = { id: hostId, ...self, voter: true }
  // Distinguishes the members of a cluster that was continued.
  const token = `${clusterId}-${generation}-${newId()}`
  await voter.start({ hostId, token, peers: [peerOfMember(own)], joins: false }, addressesFor([own], hostId))
  const endpoints = endpointsOf([own], hostId)
  const [endpoint] = endpoints
  if (endpoint === undefined) throw new Error('this host has no endpoint')
  await untilLeader(endpoint, files)

  const membership: Membership = { format: 1, clusterId, generation, endpoints }
  await store.exchange(async lone => {
    // Everything in the store of a cluster is shared.
    const { entries, revision } = current === undefined ? await readShared(lone) : await readAll(lone)
    const before = entries.find(({ key }) => key === memberKey(hostId))
    const record: MemberRecord = { format: 1, ...self, state: 'active', voter: true, joinedAt }
    const { joinedAt: since = joinedAt, isWitness, zone } = (before?.value as MemberRecord | undefined) ?? {}
    const kept = { joinedAt: since, ...(isWitness && { isWitness }), ...(zone && { zone }) }
    const value = withUnknownFields(memberRecord.schema, before?.value, { ...record, ...kept })
    const member: Entry = { key: memberKey(hostId), value, revision: 0, createRevision: 0 }
    const others = entries.flatMap(entry => {
      if ([member.key, keyOf(gossipRecord), keyOf(forcedQuorumRecord)].includes(entry.key)) return []
      return entry.key.startsWith(MEMBERS)
        ? [{ ...entry, value: { ...(entry.value as object), voter: false } }]
        : [entry]
    })
    const source = { entries: [...others, member], revision: firstRevision(revision), generation }
    // The revisions of a copy that was recreated are not those of the cluster.
    if (current?.store.cluster() !== undefined)
      source.entries.push(
        branchPoint({ entries, revision, generation: current.membership.generation }, generation, hostId),
      )
    await fillCluster(endpoint, files, await encryptedForCluster(source, local.keyring))
    const copy = local.openCopy(membership)
    try {
      await copy.synced(AbortSignal.timeout(SYNC_MS))
      await writeMembership(files, membership)
    } catch (error) {
      await copy.close()
      throw error
    }
    local.use(membership, copy)
    return copy
  })
  if (current === undefined) return
  await current.store.close()
  await removeCopy(files, current.membership.generation)
}

/** Turns this single host into a cluster. */
export async function formCluster(local: LocalMember, self: Self): Promise<void> {
  const { hostId, files, addresses } = local
  await local.discard()
  const clusterId = newId()
  await writeCertificates(files, { hostId, clusterId, addresses })
  try {
    await begin(local, self, clusterId, 1)
  } catch (error) {
    await local.discard()
    throw error
  }
}

/**
 * Continues a cluster that has lost quorum, with this host's copy. The others remain members, and
 * follow when they respond.
 */
export async function continueAlone(local: LocalMember, self: Self): Promise<void> {
  const { current, voter } = local
  if (current === undefined) throw new Error('this host is not in a cluster')
  await voter.stop()
  await voter.erase()
  const { clusterId, generation } = current.membership
  // Hosts that were continued separately follow the last one. The numbers are unique, even if clocks are wrong.
  await begin(local, self, clusterId, Math.max(generation, Date.now()) + randomInt(1, 1_000))
}

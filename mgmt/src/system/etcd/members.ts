import { z } from 'zod'
import type { Endpoint, EtcdClient } from './client.ts'

/** etcd leaves out what is zero, and writes 64-bit numbers as text. */
const Int = z.coerce.number().default(0)
const Anything = z.unknown()

const Members = z.object({
  header: z.object({ cluster_id: z.coerce.bigint() }),
  members: z.array(
    z.object({
      ID: z.string(),
      /** Empty until it has been started. */
      name: z.string().default(''),
      peerURLs: z.array(z.string()).default([]),
      isLearner: z.boolean().default(false),
    }),
  ),
})

const Status = z.object({
  header: z.object({ cluster_id: z.coerce.bigint(), member_id: z.string(), revision: Int }),
  version: z.string(),
  leader: z.string().default('0'),
  isLearner: z.boolean().default(false),
  dbSize: Int,
  dbSizeInUse: Int,
  errors: z.array(z.string()).default([]),
})

export interface Member {
  /** The number of the member in etcd. */
  id: string
  peerUrl: string
  isStarted: boolean
  /** A learner: it replicates everything, but does not count towards quorum yet. */
  isLearner: boolean
}

export interface MemberStatus {
  id: string
  /** The cluster's number in etcd. */
  cluster: bigint
  version: string
  /** Whether there is a leader, and so quorum. */
  hasLeader: boolean
  isLeader: boolean
  isLearner: boolean
  revision: number
  /** Size of its file, and how much of it is used. */
  bytes: number
  usedBytes: number
  /** The cluster accepts no changes, because the database of a member has reached its limit. */
  isFull: boolean
}

export async function memberStatus(
  client: EtcdClient,
  endpoint: Endpoint,
  signal?: AbortSignal,
): Promise<MemberStatus> {
  const options = { timeoutMs: 2_000, ...(signal && { signal }) }
  const status = await client.call(endpoint, 'maintenance/status', {}, Status, options)
  const { header, version, leader, isLearner, dbSize, dbSizeInUse, errors } = status
  return {
    id: header.member_id,
    cluster: header.cluster_id,
    version,
    hasLeader: leader !== '0',
    isLeader: leader === header.member_id,
    isLearner,
    revision: header.revision,
    bytes: dbSize,
    usedBytes: dbSizeInUse,
    isFull: errors.some(error => error.includes('NOSPACE')),
  }
}

/** Needs quorum, like all functions below. `cluster` is etcd's number of the cluster that the members belong to. */
export async function listMembers(
  client: EtcdClient,
  endpoint: Endpoint,
): Promise<{ cluster: bigint; members: Member[] }> {
  const { header, members } = await client.call(endpoint, 'cluster/member/list', { linearizable: true }, Members)
  const list = members.map(({ ID, name, peerURLs, isLearner }) => ({
    id: ID,
    peerUrl: peerURLs[0] ?? '',
    isStarted: name !== '',
    isLearner,
  }))
  return { cluster: header.cluster_id, members: list }
}

export async function addLearner(client: EtcdClient, endpoint: Endpoint, peerUrl: string): Promise<void> {
  await client.call(endpoint, 'cluster/member/add', { peerURLs: [peerUrl], isLearner: true }, Anything)
}

/** Makes a learner a voting member. Rejects until it has copied everything: try again. */
export async function promoteMember(client: EtcdClient, endpoint: Endpoint, id: string): Promise<void> {
  await client.call(endpoint, 'cluster/member/promote', { ID: id }, Anything)
}

export async function removeMember(client: EtcdClient, endpoint: Endpoint, id: string): Promise<void> {
  await client.call(endpoint, 'cluster/member/remove', { ID: id }, Anything)
}

/** Deletes the history before a revision in all members. */
export async function compact(client: EtcdClient, endpoint: Endpoint, revision: number): Promise<void> {
  await client.call(endpoint, 'kv/compaction', { revision, physical: true }, Anything, { timeoutMs: 60_000 })
}

/** Releases unused space of this member's database. The member does not respond in the meantime. */
export async function defragment(client: EtcdClient, endpoint: Endpoint): Promise<void> {
  await client.call(endpoint, 'maintenance/defragment', {}, Anything, { timeoutMs: 120_000 })
}

/** Accepts changes again, as far as this member is concerned. */
export async function clearFull(client: EtcdClient, endpoint: Endpoint, id: string): Promise<void> {
  await client.call(endpoint, 'maintenance/alarm', { action: 'DEACTIVATE', memberID: id, alarm: 'NOSPACE' }, Anything)
}

import { readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { ReplicatedStore } from '../../core/store/replicated/replicated.ts'
import { findSuccessor } from '../../core/store/replicated/successor.ts'
import type { Endpoint, EtcdClient } from '../../system/etcd/client.ts'
import { bringRecords } from '../records/bring-records.ts'
import { becomeMember, openCurrentCopy } from '../records/current-copy.ts'
import { keepOwnRecords } from '../records/own-store.ts'
import type { Contact } from '../voters/voters.ts'
import { leaveCluster } from './leaving.ts'
import type { LocalMember } from './local-member.ts'
import { endpointsOf } from './member.addresses.ts'
import { type Member, memberKey } from './member.store.ts'
import { type Membership, removeCopy } from './membership.ts'

/** Copying everything takes time, but a host that does not respond any more is not awaited. */
const SYNC_MS = 60_000
const POLL_MS = 100

/** A cluster that some hosts have continued without this one. */
export interface Successor {
  generation: number
  endpoint: Endpoint
}

/** Each call asks one member whether it belongs to a cluster that supersedes that of this host. */
export function successorSearch(local: LocalMember, client: EtcdClient) {
  let turn = 0
  return async (members: readonly Member[], contactOf: (hostId: string) => Contact): Promise<Successor | undefined> => {
    const { current, hostId } = local
    const cluster = current?.store.cluster()
    // Hosts refuse API requests from a host that they no longer know. Then etcd provides the information.
    const isCutOff = local.writable() !== true
    // Including its own member: this service may have been interrupted just after it had continued the cluster, and
    // others may follow that already.
    const asked = members.filter(({ id }) => isCutOff || (id !== hostId && contactOf(id).responds))
    const member = asked[turn++ % Math.max(1, asked.length)]
    if (current === undefined || cluster === undefined || member === undefined) return undefined
    const own = { cluster, generation: current.membership.generation }
    // Whether it votes is unknown here: it may do so in that cluster.
    for (const endpoint of endpointsOf([{ ...member, voter: true }], hostId)) {
      const generation = await findSuccessor(client, endpoint, own).catch(() => undefined)
      if (generation !== undefined) return { generation, endpoint }
    }
    return undefined
  }
}

/** Rejects after a few seconds when the cluster stops responding. */
async function synced(copy: ReplicatedStore): Promise<void> {
  const ending = new AbortController()
  const lost = async () => {
    await pollUntil(() => copy.writable() !== true, { everyMs: POLL_MS, signal: ending.signal })
    throw new Error('the cluster that others have continued stopped responding')
  }
  try {
    await Promise.race([copy.synced(AbortSignal.any([ending.signal, AbortSignal.timeout(SYNC_MS)])), lost()])
  } finally {
    ending.abort()
  }
}

/**
 * Moves this host to the cluster that others have continued, with its VMs as they are here. Until the membership is
 * written, it belongs to the previous one. If the others do not know it, or have removed it, it continues alone.
 */
export async function followSuccessor(
  local: LocalMember,
  name: string,
  { generation, endpoint }: Successor,
): Promise<void> {
  const { current, hostId, hostStore, files, store, voter, log } = local
  if (current === undefined) return
  const found: Membership = { ...current.membership, generation, endpoints: [endpoint] }
  // Before changes are held back here.
  const { copy, membership } = await openCurrentCopy(local, found, synced)
  try {
    if ((await copy.get(memberKey(hostId))) === undefined) {
      await copy.close()
      return await leaveCluster(local)
    }
    await store.exchange(async () => {
      // This host's own store is complete, also when the other hosts have removed this one.
      await keepOwnRecords(local, current.store)
      await bringRecords(copy, { id: hostId, name }, recordsIn((await readShared(hostStore)).entries))
      await becomeMember(local, membership, copy)
      return copy
    })
  } catch (error) {
    await copy.close()
    throw error
  }
  log.warn({ generation: membership.generation }, 'the cluster was continued, and this host has followed it')
  await current.store.close()
  await removeCopy(files, current.membership.generation)
  // This host's member of etcd has started that cluster.
  if (endpoint.hostId === hostId) return
  await voter.stop()
  await voter.erase()
  local.votes = false
}

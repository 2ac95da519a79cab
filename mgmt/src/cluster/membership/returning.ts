import { readShared } from '../../core/kinds/raw-records.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { ReplicatedStore } from '../../core/store/replicated/replicated.ts'
import { bringRecords } from '../records/bring-records.ts'
import { becomeMember, openCurrentCopy } from '../records/current-copy.ts'
import { leaveCluster } from './leaving.ts'
import type { LocalMember } from './local-member.ts'
import { memberKey } from './member.store.ts'
import { type Membership, removeCopy } from './membership.ts'
import type { Successor } from './successor-search.ts'

/** Copying everything takes time, but a host that does not respond any more is not awaited. */
const SYNC_MS = 60_000
const POLL_MS = 100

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
 * Moves this host to the cluster that others have continued, and merges its records into it. Until the membership is
 * written, it belongs to the previous one. If the others do not know it, or have removed it, it continues alone.
 */
export async function followSuccessor(
  local: LocalMember,
  name: string,
  { generation, endpoint }: Successor,
): Promise<void> {
  const { current, hostId, files, store, voter, log } = local
  if (current === undefined) return
  const found: Membership = { ...current.membership, generation, endpoints: [endpoint] }
  // Before changes are held back here.
  const { copy, membership } = await openCurrentCopy(local, found, synced)
  try {
    const records = await Promise.all([copy, current.store].map(each => each.get(memberKey(hostId))))
    if (records.includes(undefined)) {
      await copy.close()
      return await leaveCluster(local, { wasRemoved: true })
    }
    await store.exchange(async () => {
      const atHome = { ...(await readShared(current.store)), generation: current.membership.generation }
      const vms = await bringRecords({ store: copy, generation: membership.generation }, { id: hostId, name }, atHome)
      if (vms.length > 0) log.warn({ vms }, 'both this host and the cluster have changed these VMs')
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

import type { Endpoint, EtcdClient } from '../../../system/etcd/client.ts'
import { clearFull, compact, defragment, memberStatus } from '../../../system/etcd/members.ts'
import { upkeepPlan } from './upkeep.plan.ts'

/** More steps than a member ever needs at once. */
const STEPS = 6

/** Compacts and defragments the database of a member, and recovers a full one. `limit` is etcd's space quota. */
export async function maintainDatabase(client: EtcdClient, endpoint: Endpoint, limit: number): Promise<void> {
  let isCompacted = false
  for (let count = 0; count < STEPS; count++) {
    const status = await memberStatus(client, endpoint)
    const step = upkeepPlan(status, limit, isCompacted)
    if (step === undefined) return
    if (step === 'compact') {
      // Another member may have done it.
      await compact(client, endpoint, status.revision).catch(error => {
        if (!/has been compacted/.test(String(error))) throw error
      })
      isCompacted = true
    } else if (step === 'defragment') await defragment(client, endpoint)
    else await clearFull(client, endpoint, status.id)
  }
}

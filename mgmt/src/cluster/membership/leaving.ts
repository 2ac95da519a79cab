import { firstRevision } from '../../core/store/revisions.ts'
import { keepLeftovers, markDisputedVms } from '../records/disputed-vms.ts'
import { keepOwnRecords } from '../records/own-store.ts'
import type { LocalMember } from './local-member.ts'
import { MEMBERS } from './member.store.ts'
import { endMembership, removeMembershipFiles } from './membership.ts'
import { removeRecordsOf } from './removing.ts'

/**
 * Makes this host continue alone with its VMs. Its own store gets everything first; then the membership ends, which is
 * the decisive step. Its remaining records in the cluster are deleted last, or when it is removed there, so that they
 * never disappear on this host. `wasRemoved`: by a cluster that has superseded its own.
 */
export async function leaveCluster(local: LocalMember, { wasRemoved = false } = {}): Promise<void> {
  const { current, store, hostStore, hostId, files, voter, log } = local
  if (current === undefined) return
  let isMember = false
  await store.exchange(async cluster => {
    isMember = (await keepOwnRecords(local, current.store)) && !current.store.isRemoved()
    if (wasRemoved || !isMember) await markDisputedVms(local, current.store)
    await keepLeftovers(local, current.store)
    // Readers compare revisions, so those of the next store must be higher.
    hostStore.advance(firstRevision((await cluster.list(MEMBERS, { limit: 1 })).revision))
    await endMembership(files)
    local.forget()
    return hostStore
  })
  if (isMember)
    await removeRecordsOf(current.store, hostId).catch(error =>
      log.warn({ err: error }, 'the cluster is not responding; force the removal of this host on another one'),
    )
  await current.store.close()
  await voter.stop()
  await voter.erase()
  await removeMembershipFiles(files)
}

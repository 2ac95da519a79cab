import { deletesOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import { firstRevision } from '../../core/store/revisions.ts'
import type { Leftover } from '../failover/vm-failover.kind.ts'
import { keepLeftovers, markDisputedVms } from '../records/disputed-vms.ts'
import { clustersOwn, partsOfVms } from '../records/left-behind.ts'
import { keepOwnRecords } from '../records/own-store.ts'
import type { LocalMember } from './local-member.ts'
import { MEMBERS } from './member.store.ts'
import { endMembership, removeMembershipFiles } from './membership.ts'
import { removeRecordsOf } from './removing.ts'

/**
 * Makes this host continue alone with its VMs. Its own store gets everything first; then the membership ends, which is
 * the decisive step. Its remaining records in the cluster are deleted last, or when it is removed there, so that they
 * never disappear on this host. `wasRemoved`: by a cluster that its copy does not follow. `taken`: the VMs that this
 * cluster has taken from it.
 */
export async function leaveCluster(
  local: LocalMember,
  { wasRemoved = false, taken = [] }: { wasRemoved?: boolean; taken?: readonly Leftover[] } = {},
): Promise<void> {
  const { current, store, hostStore, hostId, files, voter, log } = local
  if (current === undefined) return
  const forget = async (select: (records: RawRecord[]) => RawRecord[]) => {
    const deletes = deletesOf(select(recordsIn((await readShared(hostStore)).entries)))
    if (deletes.length > 0) await hostStore.commit(deletes)
  }
  let isMember = false
  await store.exchange(async cluster => {
    isMember = (await keepOwnRecords(local, current.store)) && !current.store.isRemoved()
    await keepLeftovers(local, current.store, taken)
    await forget(records =>
      partsOfVms(
        records,
        hostId,
        taken.map(({ vmId }) => vmId),
      ),
    )
    if (wasRemoved || !isMember) await markDisputedVms(local, current.store)
    // The last member is all that is left of the cluster.
    const isLast = isMember && !wasRemoved && (await cluster.list(MEMBERS, { limit: 2 })).entries.length === 1
    if (!isLast) await forget(records => clustersOwn(records, hostId))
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

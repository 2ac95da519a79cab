import { ApiError } from '../../core/api/errors.ts'
import { deletesOf, putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import type { Entry, Operation, Store } from '../../core/store/store.ts'
import type { RecordPlan } from '../join/join.plan.ts'
import type { JoinAdmission, JoinInventory } from '../join/join.schema.ts'
import { commitInBatches } from '../records/batches.ts'
import { becomeMember, openCurrentCopy } from '../records/current-copy.ts'
import { heirOf, inventoryOf, isForAll, withOwner, withoutKnown } from '../records/shared-records.ts'
import { volumesToTakeBack, withoutKnownImages } from '../records/shared-volumes.ts'
import { writeCertificates } from './authority.ts'
import type { Self } from './forming.ts'
import type { LocalMember } from './local-member.ts'
import { type MemberRecord, memberKey, memberStore } from './member.store.ts'
import type { Membership } from './membership.ts'
import { removeRecordsOf } from './removing.ts'

const SYNC_MS = 60_000
/** Retries when other hosts use a name at the same moment. */
const ATTEMPTS = 5

/**
 * Makes this host a member of a cluster that has admitted it, with its records as changed by `plan`. They are copied
 * first, while this host accepts no changes. The membership file decides: before it is written, this host is on its
 * own, and the next attempt removes what this one has left.
 */
export async function enterCluster(
  local: LocalMember,
  admission: JoinAdmission,
  self: Self,
  plan: (inventory: JoinInventory, own: RawRecord[]) => RecordPlan,
): Promise<RecordPlan> {
  const { hostId, files, addresses, store } = local
  const { clusterId, generation, authority, endpoints } = admission
  const admitted: Membership = { format: 1, clusterId, generation, endpoints }
  await local.discard()
  await writeCertificates(files, { hostId, clusterId, authority, addresses })

  /** Copies the records, unless another host uses a name in the meantime. */
  const bring = async (cluster: Store, own: readonly Entry[]): Promise<RecordPlan | undefined> => {
    await removeRecordsOf(cluster, hostId)
    const atHome = recordsIn(own)
    const existing = (await readShared(cluster)).entries
    const takenBack = deletesOf(volumesToTakeBack(atHome, recordsIn(existing)))
    const entries = existing.filter(entry => !takenBack.some(({ key }) => key === entry.key))
    const brought = withoutKnownImages(withoutKnown(atHome, entries), entries)
    const planned = plan(inventoryOf(entries, hostId), brought)
    if (planned.obstacles.length > 0) throw new ApiError('illegal_state', planned.obstacles.join(' '))
    // Only when it is certain that this host may join, because otherwise the current owner keeps these volumes.
    await commitInBatches(cluster, takenBack)
    const joinedAt = new Date().toISOString()
    const record: MemberRecord = {
      format: 1,
      ...self,
      name: planned.hostName,
      state: 'joining',
      voter: false,
      ...(planned.isWitness && { isWitness: true }),
      joinedAt,
    }
    const member: Operation = { op: 'put', key: memberKey(hostId), value: record }
    const heirId = planned.isWitness ? heirOf(recordsIn(entries), hostId) : undefined
    const records = planned.records.map(each => (heirId && isForAll(each) ? withOwner(each, heirId) : each))
    return (await commitInBatches(cluster, [member, ...putsOf(records)], [])) ? planned : undefined
  }

  let done: RecordPlan | undefined
  try {
    await store.exchange(async lone => {
      const { copy, membership } = await openCurrentCopy(local, admitted, copy =>
        copy.synced(AbortSignal.timeout(SYNC_MS)),
      )
      try {
        const own = (await readShared(lone)).entries
        for (let attempt = 0; done === undefined; attempt++) {
          if (attempt === ATTEMPTS) throw new ApiError('unavailable', 'The cluster is changing too fast. Try again.')
          done = await bring(copy, own)
        }
        await becomeMember(local, membership, copy)
      } catch (error) {
        await removeRecordsOf(copy, hostId).catch(cause => local.log.warn({ err: cause }, 'records are left behind'))
        await copy.close()
        throw error
      }
      return copy
    })
  } catch (error) {
    await local.discard()
    throw error
  }
  if (done === undefined) throw new Error('nothing was planned')
  await activate(local)
  return done
}

/** The last step of joining, repeated at a start of the service that was interrupted before it. */
export async function activate({ store, hostId }: Pick<LocalMember, 'store' | 'hostId'>): Promise<void> {
  const members = memberStore(store)
  for (;;) {
    const found = await members.get(hostId)
    if (found?.member.state !== 'joining') return
    const { id: _, ...record } = found.member
    if (await members.put(hostId, { ...record, state: 'active' }, found.revision)) return
  }
}

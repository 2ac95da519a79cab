import { ApiError } from '../../core/api/errors.ts'
import { deletesOf, keyOfRecord, putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { headerOf, kindOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import type { Entry, Operation, Store } from '../../core/store/store.ts'
import { vmScheduleKind } from '../../model/schedules/vm-schedule.kind.ts'
import type { RecordPlan } from '../join/join.plan.ts'
import type { JoinAdmission, JoinInventory } from '../join/join.schema.ts'
import { withConfig } from '../join/selections.rules.ts'
import { commitInBatches } from '../records/batches.ts'
import { notePresent } from '../records/bring-records.ts'
import { becomeMember, openCurrentCopy } from '../records/current-copy.ts'
import { endDisputes } from '../records/disputed-vms.ts'
import { heirOf, inventoryOf, isForAll, withOwner, withoutKnown } from '../records/shared-records.ts'
import { withoutKnownImages } from '../records/shared-volumes.ts'
import { writeCertificates } from './authority.ts'
import type { Self } from './forming.ts'
import type { LocalMember } from './local-member.ts'
import { type MemberRecord, memberKey, memberStore } from './member.store.ts'
import type { Membership } from './membership.ts'
import { removeRecordsOf } from './removing.ts'

const SYNC_MS = 60_000
/** Retries when other hosts use a name at the same moment. */
const ATTEMPTS = 5

/** For resources that the plan does not compare. */
function refuseToReplace(records: readonly RawRecord[]): void {
  for (const record of records) {
    const kind = kindOf(record)
    if (kind === undefined || kind.name === 'volumes') continue
    const what = `The ${kind.noun} "${headerOf(record.value)?.name}"`
    throw new ApiError('illegal_state', `${what} exists both in the cluster and on this host. Delete one of them.`)
  }
}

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
    const { entries } = await readShared(cluster)
    const brought = withoutKnownImages(withoutKnown(atHome, entries), entries)
    const planned = plan(inventoryOf(entries, hostId), brought)
    if (planned.obstacles.length > 0) throw new ApiError('illegal_state', planned.obstacles.join(' '))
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
    const puts = [member, ...putsOf(records)]
    const keys = new Set(puts.map(({ key }) => key))
    // Reclaimed volumes, and what was left of deleted resources.
    const replaced = recordsIn(entries).filter(each => keys.has(keyOfRecord(each)))
    refuseToReplace(replaced)
    const formerNames = deletesOf(replaced).filter(({ key }) => !keys.has(key))
    // They come first: a schedule may be due as soon as a VM has arrived.
    const exclusions = recordsIn(entries).flatMap(each => {
      const excludedVmIds = planned.exclusions?.get(each.id)
      return excludedVmIds && each.kind === vmScheduleKind.name ? withConfig(each, { excludedVmIds }) : []
    })
    return (await commitInBatches(cluster, [...putsOf(exclusions), ...puts, ...formerNames], entries))
      ? planned
      : undefined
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
        await notePresent(copy, hostId)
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
  await endDisputes(local.hostStore)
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

import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import { deletesOf, keyOfRecord, putsOf, readShared } from '../../core/kinds/raw-records.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import type { Entry, Operation, Store } from '../../core/store/store.ts'
import { conflictRecord, leftoverRecord } from '../failover/vm-failover.kind.ts'
import { recordPlan } from '../join/join.plan.ts'
import { forcedQuorumRecord } from '../membership/forced-quorum.kind.ts'
import { commitInBatches } from './batches.ts'
import { branchOf, type Content } from './branch.rules.ts'
import { planReturn, type ReturnPlan } from './return.plan.ts'
import { inventoryOf, isForAll, recordsOfHost, withFollowers, withOwner, withoutKnown } from './shared-records.ts'

/** Retries when other hosts use a name at the same moment. */
const ATTEMPTS = 5

type Host = { id: string; name: string }

/**
 * The records of the plan, and the bridged networks and shared pools that they use, unless the cluster has those. Names
 * that other hosts have used in the meantime stay theirs.
 */
function recordsToWrite(plan: ReturnPlan, host: Host, atHome: readonly RawRecord[], entries: readonly Entry[]) {
  const text = JSON.stringify(plan.records)
  const used = atHome
    .filter(record => isForAll(record) && text.includes(record.id))
    .map(each => withOwner(each, host.id))
  const replaced = new Set(plan.replaced.map(keyOfRecord))
  const staying = entries.filter(({ key }) => !replaced.has(key))
  const inventory = inventoryOf(staying, host.id)
  const missing = withoutKnown(withFollowers(used, atHome), staying).filter(
    ({ id }) => !inventory.bridged.some(network => network.id === id),
  )
  const records = [...plan.records, ...missing]
  return recordPlan(inventory, { ...host, records, isReturning: true, isOff: () => true }).records
}

const put = (key: string, value: unknown): Operation => ({ op: 'put', key, value })

/** Records that a host takes part in the current generation, so that others no longer wait for its records. */
export const notePresent = (store: Store, hostId: string): Promise<void> =>
  openSingleton(store, forcedQuorumRecord).change(found =>
    found?.value.absentIds.includes(hostId)
      ? { ...found.value, absentIds: found.value.absentIds.filter(id => id !== hostId) }
      : undefined,
  )

/**
 * Merges the records of a returning host, from its last copy `atHome`, into the cluster that has continued without it.
 * Resolves with the ids of the VMs that both have changed.
 */
export async function bringRecords(
  { store, generation }: { store: Store; generation: number },
  host: Host,
  atHome: Content,
): Promise<string[]> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const content = { ...(await readShared(store)), generation }
    const [home, cluster] = [branchOf(atHome, content), branchOf(content, atHome)]
    const plan = planReturn(host.id, home, cluster)
    const puts = putsOf(recordsToWrite(plan, host, home.records, content.entries))
    const wanted = new Set(puts.map(({ key }) => key))
    const present = new Map(content.entries.map(({ key, value }) => [key, value]))
    const marks = [
      // The marks come first: after an interruption, the next attempt would no longer see their reasons.
      ...plan.conflictIds.map(id => put(keyOf(conflictRecord, id), { hostName: host.name })),
      ...plan.leftovers.map(each => put(keyOf(leftoverRecord, `${each.vmId}-${each.hostId}`), each)),
      ...putsOf(plan.deletions),
    ].filter(({ key }) => !present.has(key))
    const outdated = deletesOf([...recordsOfHost(cluster.records, host.id), ...plan.replaced])
    const changes = marks.concat(
      outdated.filter(({ key }) => !wanted.has(key)),
      puts.filter(each => each.op === 'put' && !isDeepStrictEqual(present.get(each.key), each.value)),
    )
    if (!(await commitInBatches(store, changes, content.entries))) continue
    await notePresent(store, host.id)
    return plan.conflictIds
  }
  throw new ApiError('unavailable', 'The cluster is changing too fast. It is tried again.')
}

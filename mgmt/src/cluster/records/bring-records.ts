import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import { deletesOf, putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import type { Store } from '../../core/store/store.ts'
import { recordPlan } from '../join/join.plan.ts'
import { commitInBatches } from './batches.ts'
import { inheritedFrom, inventoryOf, recordsOfHost, withFollowers, withoutKnown } from './shared-records.ts'

/** Retries when other hosts use a name at the same moment. */
const ATTEMPTS = 5

/**
 * The records of a host, and the bridged networks and shared pools that it uses. In its own store, all of these belong
 * to it.
 */
function recordsToBring(atHome: readonly RawRecord[], hostId: string): RawRecord[] {
  const own = recordsOfHost(atHome, hostId)
  const text = JSON.stringify(own)
  const used = inheritedFrom(atHome, hostId, hostId).filter(({ id }) => text.includes(id))
  return [...own, ...withFollowers(used, atHome)]
}

/**
 * Copies this host's records, which may be newer, into the cluster. Names that other hosts have used in the meantime
 * stay theirs, and shared networks and pools are not changed.
 */
export async function bringRecords(
  cluster: Store,
  host: { id: string; name: string },
  atHome: readonly RawRecord[],
): Promise<void> {
  const own = recordsToBring(atHome, host.id)
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const { entries } = await readShared(cluster)
    const present = new Map(entries.map(entry => [entry.key, entry]))
    const inventory = inventoryOf(entries, host.id)
    const missing = withoutKnown(own, entries).filter(({ id }) => !inventory.bridged.some(network => network.id === id))
    const { records } = recordPlan(inventory, { ...host, records: missing, isOff: () => true })
    const puts = putsOf(records)
    const wanted = new Set(puts.map(({ key }) => key))
    const changes = [
      ...deletesOf(recordsOfHost(recordsIn(entries), host.id)).filter(({ key }) => !wanted.has(key)),
      ...puts.filter(put => put.op === 'put' && !isDeepStrictEqual(present.get(put.key)?.value, put.value)),
    ]
    if (await commitInBatches(cluster, changes, entries)) return
  }
  throw new ApiError('unavailable', 'The cluster is changing too fast. It is tried again.')
}

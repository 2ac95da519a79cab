import { isDeepStrictEqual } from 'node:util'
import { inSlices } from '../core/lib/in-slices.ts'
import { inTurns } from '../core/lib/in-turn.ts'
import { allocations } from '../core/quotas/allocations.ts'
import { sumOf } from '../core/quotas/quota.rules.ts'
import type { Store } from '../core/store/store.ts'
import type { Reading } from './usage.rules.ts'

type Open = Omit<Reading, 'to'>

/** What each resource holds in each project, since its creation. */
async function heldNow(store: Store): Promise<Map<string, Open>> {
  const all = await allocations(store, ['storageGiB', 'snapshots', 'addresses'])
  const found = new Map<string, Open>()
  const byResource = Map.groupBy(all, ({ id, projectId }) => `${id} ${projectId}`)
  for await (const [key, parts] of inSlices(byResource, 2_000)) {
    const { storageGiB: storage, snapshots, addresses } = sumOf(parts.map(({ amounts }) => amounts))
    const [first] = parts
    if (first === undefined || storage + snapshots + addresses === 0) continue
    const held = { storage, snapshots, addresses }
    found.set(key, { projectId: first.projectId, from: Date.parse(first.createdAt), held })
  }
  return found
}

/**
 * Returns a function that reads the storage, snapshots and addresses of the cluster after `since`. It remembers what has
 * been deleted until that is booked, so that a cost never falls. Every host does, because any of them may book it.
 */
export function allocationMeter(store: Store, now: () => number) {
  const inTurn = inTurns()
  const open = new Map<string, Open>()
  let closed: Reading[] = []
  let readAt = Number.NEGATIVE_INFINITY

  const read = async (since: number) => {
    const current = await heldNow(store)
    const until = now()
    closed = closed.filter(({ to }) => to > since)
    for (const [key, reading] of open) {
      if (isDeepStrictEqual(reading.held, current.get(key)?.held)) continue
      closed.push({ ...reading, to: until })
      open.delete(key)
    }
    // One that is older than the last reading has been resized, restored or transferred.
    for (const [key, reading] of current)
      if (!open.has(key)) open.set(key, { ...reading, from: reading.from > readAt ? reading.from : until })
    readAt = until
    const all = [...closed, ...[...open.values()].map(each => ({ ...each, to: until }))]
    return { until, readings: all.map(each => ({ ...each, from: Math.max(each.from, since) })) }
  }
  return (since: number) => inTurn(() => read(since))
}

import { readKind } from '../core/kinds/kind-reader.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { joinWrites, transact } from '../core/kinds/transaction.ts'
import type { Store } from '../core/store/store.ts'
import { projectKind } from '../model/projects/project.kind.ts'
import { type Account, cursorRecord, monthRecord } from './usage.kind.ts'
import { quantitiesOf, type Reading, withQuantities } from './usage.rules.ts'

/** What a meter has measured up to a time. It may repeat what is booked already. */
export interface Batch {
  readonly meter: string
  readonly until: number
  readonly readings: readonly Reading[]
}

const DAY_MS = 86_400_000
/** A longer gap is more likely a wrong clock than a cluster that was off. */
const MAX_GAP_MS = 31 * DAY_MS

/** The usage of all projects by month, which every host has a copy of. */
export function openBooks(store: Store) {
  const months = openRecords(store, monthRecord)
  const cursors = openRecords(store, cursorRecord)
  const names = async () => new Map((await readKind(store, projectKind).list()).map(({ id, name }) => [id, name]))

  const unbooked = async ({ meter, until, readings }: Batch) => {
    const cursor = await cursors.get(meter)
    const since = Math.max(cursor?.value.until ?? 0, until - MAX_GAP_MS)
    return { added: quantitiesOf(readings, since), since, revision: cursor?.revision ?? 0 }
  }

  return {
    cursor: cursors.get,

    /** The cursor moves in the same commit, so a batch can be repeated, also after an unknown outcome. */
    async book(batch: Batch): Promise<void> {
      if (batch.readings.length === 0) return
      const step = async () => {
        const { added, since, revision } = await unbooked(batch)
        // A cursor far in the future was written with a wrong clock, and would stop the meter until then.
        const until = since > batch.until + DAY_MS ? batch.until : Math.max(since, batch.until)
        const writes = [
          await cursors.putting(batch.meter, { until })(),
          { reads: [cursors.condition(batch.meter, revision)] },
        ]
        for (const [month, quantities] of added) {
          const before = await months.get(month)
          const accounts = withQuantities(before?.value.accounts ?? [], quantities, await names())
          writes.push(await months.putting(month, { accounts })(), {
            reads: [months.condition(month, before?.revision ?? 0)],
          })
        }
        return joinWrites(...writes)
      }
      await transact(store, [step])
    },

    /** The accounts by month, as if `pending` were booked. */
    async read(pending: readonly Batch[]): Promise<Map<string, Account[]>> {
      // Before the cursors, so that what is booked in between does not appear twice.
      const all = new Map((await months.listReadable()).map(({ id, value }) => [id, value.accounts]))
      for (const batch of pending) {
        for (const [month, quantities] of (await unbooked(batch)).added)
          all.set(month, withQuantities(all.get(month) ?? [], quantities, await names()))
      }
      return all
    },
  }
}

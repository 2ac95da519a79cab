import { ApiError } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { defineRecord } from '../core/kinds/declarations.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { transact } from '../core/kinds/transaction.ts'
import { Ledger, type LedgerChange } from './ledger.schema.ts'
import { channelKind } from './notification.kind.ts'

/** A leaving host takes no copy: it would resolve the alerts of its former cluster. */
const ledgerRecord = defineRecord({ key: 'notification-ledgers/', schema: Ledger, scope: 'cluster' })
const EMPTY: Ledger = { format: 1, senderId: null, lastSentAt: null, failure: null, alerts: {} }

function applied(ledger: Ledger, change: LedgerChange = {}): Ledger {
  const entries = Object.entries({ ...ledger.alerts, ...change.alerts })
  const alerts = Object.fromEntries(entries.flatMap(([id, entry]) => (entry === null ? [] : [[id, entry]])))
  return { ...ledger, ...change, alerts }
}

/**
 * The ledger of each channel. Without quorum, changes wait in memory. They are then applied to whatever other hosts have
 * stored, so both sides of a partition remember what they sent. Calls that write one ledger must not overlap.
 */
export function ledgerStore({ store, events }: Pick<Core, 'store' | 'events'>) {
  const records = openRecords(store, ledgerRecord)
  const waiting = new Map<string, LedgerChange>()

  const flush = async (id: string, now: LedgerChange = {}) => {
    const change = waiting.get(id)
    if (change === undefined) return
    const stored = await records.get(id)
    try {
      const next = applied(stored?.value ?? EMPTY, { ...change, ...now })
      if ((await records.put(id, next, stored?.revision ?? 0)) !== undefined) waiting.delete(id)
    } catch (error) {
      if (!(error instanceof ApiError && error.code === 'unavailable')) throw error
    }
  }
  return {
    get: async (id: string) => applied((await records.get(id))?.value ?? EMPTY, waiting.get(id)),
    flush: (id: string) => flush(id),
    /** Resolves when this host's copy of the store has what other hosts have recorded. Needs quorum. */
    async catchUp(id: string): Promise<void> {
      // Whether the condition holds does not matter: it makes etcd consult the quorum.
      await transact(store, [records.unchanged(id, 0)])
    },
    async change(id: string, { senderId, ...change }: LedgerChange): Promise<void> {
      const before = waiting.get(id)
      waiting.set(id, { ...before, ...change, alerts: { ...before?.alerts, ...change.alerts } })
      // A handover never waits: the next host would not know about it, and neither would send.
      await flush(id, senderId === undefined ? {} : { senderId })
      events.resource(channelKind.name, id, 'updated')
    },
    ids: () => records.ids(),
    async delete(id: string): Promise<void> {
      waiting.delete(id)
      await records.delete(id)
    },
  }
}
export type LedgerStore = ReturnType<typeof ledgerStore>

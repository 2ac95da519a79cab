import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { channelKind } from '../../model/alerts/notification.kind.ts'
import { SentLog, type SentLogChange } from './sent-log.schema.ts'

/** A leaving host takes no copy: it would resolve the alerts of its former cluster. */
const sentLogRecord = defineRecord({ key: 'notification-ledgers/', schema: SentLog, scope: 'cluster' })
const EMPTY: SentLog = { format: 1, senderId: null, lastSentAt: null, failure: null, alerts: {} }

function applied(sentLog: SentLog, change: SentLogChange = {}): SentLog {
  const entries = Object.entries({ ...sentLog.alerts, ...change.alerts })
  const alerts = Object.fromEntries(entries.flatMap(([id, entry]) => (entry === null ? [] : [[id, entry]])))
  return { ...sentLog, ...change, alerts }
}

/**
 * The sent log of each channel. Without quorum, changes wait in memory. They are then applied to whatever other hosts have
 * stored, so both sides of a partition remember what they sent. Calls that write one sent log must not overlap.
 */
export function sentLogStore({ store, events }: Pick<Core, 'store' | 'events'>) {
  const records = openRecords(store, sentLogRecord)
  const waiting = new Map<string, SentLogChange>()

  const flush = async (id: string, now: SentLogChange = {}) => {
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
    async change(id: string, { senderId, ...change }: SentLogChange): Promise<void> {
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
export type SentLogStore = ReturnType<typeof sentLogStore>

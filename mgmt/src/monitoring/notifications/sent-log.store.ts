import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { type WaitingCore, waitingChanges } from '../../core/kinds/waiting-changes.ts'
import { channelKind } from '../../model/alerts/notification.kind.ts'
import { SentLog, SentLogChange } from './sent-log.schema.ts'

/** A leaving host takes no copy: it would resolve the alerts of its former cluster. */
const sentLogRecord = defineRecord({ key: 'notification-ledgers/', schema: SentLog, scope: 'cluster' })
const waitingRecord = defineRecord({ key: 'waiting-notifications/', schema: SentLogChange, scope: 'host' })
const EMPTY: SentLog = { format: 1, senderId: null, lastSentAt: null, failure: null, alerts: {} }

function applied(sentLog: SentLog, change: SentLogChange = {}): SentLog {
  const entries = Object.entries({ ...sentLog.alerts, ...change.alerts })
  const alerts = Object.fromEntries(entries.flatMap(([id, entry]) => (entry === null ? [] : [[id, entry]])))
  return { ...sentLog, ...change, alerts }
}

/**
 * The sent log of each channel. Without quorum, changes wait on this host. They are then applied to whatever other hosts have
 * stored, so both sides of a partition remember what they sent. Calls that write one sent log must not overlap.
 */
export function sentLogStore(core: WaitingCore & Pick<Core, 'store' | 'events'>) {
  const { store, events } = core
  const records = openRecords(store, sentLogRecord)
  const waiting = waitingChanges(core, waitingRecord)

  const write = async (id: string, change: SentLogChange) => {
    const stored = await records.get(id)
    try {
      const next = applied(stored?.value ?? EMPTY, change)
      if ((await records.put(id, next, stored?.revision ?? 0)) !== undefined) await waiting.delete(id)
    } catch (error) {
      if (!(error instanceof ApiError && error.code === 'unavailable')) throw error
      await waiting.save(id)
    }
  }
  return {
    load: waiting.load,
    get: async (id: string) => applied((await records.get(id))?.value ?? EMPTY, waiting.all.get(id)),
    /** Leaves out a failure: a host that was cut off cannot tell whether the fault was that of the channel. */
    async flush(id: string): Promise<void> {
      const { failure, ...change } = waiting.all.get(id) ?? {}
      if (waiting.all.has(id)) await write(id, failure === null ? { ...change, failure } : change)
    },
    /** Resolves when this host's copy of the store has what other hosts have recorded. Needs quorum. */
    async catchUp(id: string): Promise<void> {
      // Whether the condition holds does not matter: it makes etcd consult the quorum.
      await transact(store, [records.unchanged(id, 0)])
    },
    async change(id: string, { senderId, ...change }: SentLogChange): Promise<void> {
      const before = waiting.all.get(id)
      const merged = { ...before, ...change, alerts: { ...before?.alerts, ...change.alerts } }
      waiting.set(id, merged)
      // A handover never waits: the next host would not know about it, and neither would send.
      await write(id, senderId === undefined ? merged : { ...merged, senderId })
      events.resource(channelKind.name, id, 'updated')
    },
    ids: () => records.ids(),
    async delete(id: string): Promise<void> {
      await waiting.delete(id)
      await records.delete(id)
    },
  }
}
export type SentLogStore = ReturnType<typeof sentLogStore>

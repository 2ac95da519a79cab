import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords, type Revised } from '../../core/kinds/record-store.ts'
import { type WaitingCore, waitingChanges } from '../../core/kinds/waiting-changes.ts'
import { StoredAlert } from './stored-alert.schema.ts'

const alertRecord = defineRecord({
  key: 'settings/alert-',
  schema: StoredAlert,
  scope: { follows: (alert: StoredAlert) => alert.resource },
})

/** `revision` is that of the stored alert which it replaces. */
const Known = z.strictObject({ value: StoredAlert, revision: z.number().int() })
type Known = z.infer<typeof Known>
const waitingRecord = defineRecord({ key: 'waiting-alerts/', schema: Known, scope: 'host' })

const isUnavailable = (error: unknown) => error instanceof ApiError && error.code === 'unavailable'

/**
 * One record for each problem, however often it occurs. The alerts of this host also change without quorum, which is
 * when they matter most: they wait here, and what another host has stored in the meantime then wins. All others need
 * quorum, because a host without it cannot tell a failure of others from its own isolation.
 */
export function alertStore(core: WaitingCore & Pick<Core, 'store' | 'owns'>, changed: () => void) {
  const records = openRecords(core.store, alertRecord)
  const stored = new Map<string, Known>()
  const waiting = waitingChanges(core, waitingRecord)
  const revisionOf = (id: string) => stored.get(id)?.revision ?? 0
  const isOwn = ({ hostId }: StoredAlert) => hostId !== null && core.owns({ hostId })

  const note = (id: string, record: Revised<StoredAlert> | undefined) => {
    // This host's copy of the store may lag behind its own writes.
    if (record !== undefined && record.revision < revisionOf(id)) return
    if (record === undefined) stored.delete(id)
    else stored.set(id, record)
    changed()
  }
  const commit = async ({ value, revision }: Known): Promise<'stored' | 'changed' | 'no quorum'> => {
    try {
      const next = await records.put(value.id, value, revision)
      if (next === undefined) return 'changed'
      stored.set(value.id, { value, revision: next })
      return 'stored'
    } catch (error) {
      if (isUnavailable(error)) return 'no quorum'
      throw error
    }
  }

  return {
    isOwn,
    async start(signal: AbortSignal): Promise<void> {
      await waiting.load()
      await records.follow(note, { signal, log: core.log })
    },
    all: (): StoredAlert[] => [...new Map([...stored, ...waiting.all]).values()].map(({ value }) => value),
    get: (id: string): StoredAlert | undefined => (waiting.all.get(id) ?? stored.get(id))?.value,
    /** The alerts that only this host knows. */
    waiting: (): StoredAlert[] => [...waiting.all.values()].map(({ value }) => value),

    /** Writes an alert on the condition that it is still the one that `get` returns. */
    async put(value: StoredAlert): Promise<'stored' | 'changed' | 'no quorum'> {
      const earlier = waiting.all.get(value.id)
      const change = { value, revision: earlier?.revision ?? revisionOf(value.id) }
      const outcome = earlier === undefined ? await commit(change) : 'no quorum'
      const waits = outcome === 'no quorum' && isOwn(value)
      if (waits) {
        waiting.set(value.id, change)
        await waiting.save(value.id)
      }
      if (waits || outcome === 'stored') changed()
      return waits ? 'stored' : outcome
    },
    async remove(id: string): Promise<void> {
      if (await records.delete(id, revisionOf(id))) note(id, undefined)
    },
    /** Writes the waiting alerts to the store. */
    async catchUp(): Promise<void> {
      for (const [id, change] of waiting.all) {
        if ((await commit(change)) === 'no quorum') return
        if (waiting.all.get(id) === change) await waiting.delete(id)
        changed()
      }
    },
  }
}
export type AlertStore = ReturnType<typeof alertStore>

import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'

const Stopped = z.strictObject({ format: z.literal(1), hostId: Id, at: Timestamp })
const stoppedHostRecord = defineRecord({ key: 'settings/host-stopped-', schema: Stopped, scope: { follows: 'hosts' } })

/** A host announces its shutdown, so that the others do not mistake it for a failure. */
export const stoppedHosts = (store: Store, hostId: string) => ({
  async note(isStopped: boolean): Promise<void> {
    const records = openRecords(store, stoppedHostRecord)
    if (isStopped) await records.put(hostId, { format: 1, hostId, at: new Date().toISOString() })
    else if (await records.has(hostId)) await records.delete(hostId)
  },
  /** When each host stopped, by its id. */
  async all(): Promise<ReadonlyMap<string, string>> {
    const all = await openRecords(store, stoppedHostRecord).list()
    return new Map(all.map(({ value }) => [value.hostId, value.at]))
  },
})
export type StoppedHosts = ReturnType<typeof stoppedHosts>

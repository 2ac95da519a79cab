import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { Version } from './bundle.format.ts'

const Stored = z.strictObject({
  format: z.literal(1),
  from: Version,
  to: Version,
  at: Timestamp,
  requestor: z.string(),
  /** Boot of the machine in which it was requested. */
  bootId: z.string(),
  /** Null while it is not known. */
  outcome: z.enum(['succeeded', 'failed']).nullable(),
  reason: z.string().nullable(),
})
/** A change of version, recorded before it starts. */
export type StoredUpdate = z.infer<typeof Stored>

const updateRecord = defineRecord({
  key: 'settings/update-',
  schema: Stored,
  scope: 'host',
  identity: update => update.at,
})

/** The last attempt of each host. */
export function updateStore(store: Store) {
  const records = openRecords(store, updateRecord)
  const known = new Map<string, StoredUpdate>()
  return {
    /** The last read or written record, without reading the store. */
    known: (hostId: string): StoredUpdate | undefined => known.get(hostId),

    async get(hostId: string): Promise<StoredUpdate | undefined> {
      const entry = await records.get(hostId)
      if (entry === undefined) return undefined
      const update = entry.value
      known.set(hostId, update)
      return update
    },

    async put(hostId: string, update: StoredUpdate): Promise<void> {
      await records.put(hostId, update)
      known.set(hostId, update)
    },

    /** Restores an earlier record, or its absence. */
    async restore(hostId: string, update: StoredUpdate | undefined): Promise<void> {
      if (update !== undefined) return await this.put(hostId, update)
      await records.delete(hostId)
      known.delete(hostId)
    },
  }
}

import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineCollection, defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { Change } from './change.schema.ts'

const Stored = Change.omit({ remainingSeconds: true })
  .extend({
    format: z.literal(1),
    id: Id,
    /** Boot of the machine in which it was requested. */
    bootId: z.string(),
    /** Defined by the kind; never a secret. */
    wanted: z.unknown(),
    createdAt: Timestamp,
  })
  .strict()
/** The record of a change, written before it is applied and at every step. */
export type StoredChange = z.infer<typeof Stored>

const changeRecord = defineRecord({ key: 'settings/change-', schema: Stored, scope: 'host' })
defineCollection({
  name: 'changes',
  noun: 'change',
  servedBy: 'holder',
  permissions: { read: 'hosts:read', write: 'settings:write' },
})

/** The last change of each host. */
export function changeStore(store: Store) {
  const records = openRecords(store, changeRecord)
  return {
    async get(hostId: string): Promise<{ change: StoredChange; revision: number } | undefined> {
      const entry = await records.get(hostId)
      return entry === undefined ? undefined : { change: entry.value, revision: entry.revision }
    },

    /** Replaces the record with this revision (0: none exists); undefined when it was changed in between. */
    async put(change: StoredChange, revision: number): Promise<number | undefined> {
      return await records.put(change.hostId, change, revision)
    },
  }
}

import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'

/** `doneAt`: all snapshots that were due until then are done. Milliseconds since 1970. */
const Stored = z.strictObject({ schedule: SnapshotSchedule, doneAt: z.number() })
export type StoredSchedule = z.infer<typeof Stored>

const scheduleRecord = defineRecord({ key: 'settings/snapshot-schedule-', schema: Stored, scope: 'host' })

/** The schedules by VM. */
export function scheduleStore(store: Store) {
  const records = openRecords(store, scheduleRecord)
  return {
    async get(vmId: string): Promise<{ stored: StoredSchedule | undefined; revision: number }> {
      const entry = await records.get(vmId)
      if (entry === undefined) return { stored: undefined, revision: 0 }
      return { stored: entry.value, revision: entry.revision }
    },
    async all(): Promise<{ vmId: string; stored: StoredSchedule; revision: number }[]> {
      return (await records.list()).map(({ id, value, revision }) => ({ vmId: id, stored: value, revision }))
    },
    /** The new revision; undefined when it was changed since `revision`. */
    async put(vmId: string, stored: StoredSchedule, revision: number): Promise<number | undefined> {
      return await records.put(vmId, stored, revision)
    },
    async delete(vmId: string): Promise<void> {
      await records.delete(vmId)
    },
  }
}

import { z } from 'zod'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'
import { SnapshotSchedule } from './schedule.schema.ts'

/** `doneAt`: all snapshots that were due until then are done. Milliseconds since 1970. */
const Stored = z.strictObject({ schedule: SnapshotSchedule, doneAt: z.number() })
export type StoredSchedule = z.infer<typeof Stored>

const PREFIX = `${kindPrefix('settings')}snapshot-schedule-`

/** The schedules by VM. */
export function scheduleStore(store: Store) {
  const keyOf = (vmId: string) => `${PREFIX}${vmId}`
  return {
    async get(vmId: string): Promise<{ stored: StoredSchedule | undefined; revision: number }> {
      const entry = await store.get(keyOf(vmId))
      if (entry === undefined) return { stored: undefined, revision: 0 }
      return { stored: parseStored(Stored, entry.value), revision: entry.revision }
    },
    async all(): Promise<{ vmId: string; stored: StoredSchedule; revision: number }[]> {
      const { entries } = await store.list(PREFIX)
      return entries.map(({ key, value, revision }) => ({
        vmId: key.slice(PREFIX.length),
        stored: parseStored(Stored, value),
        revision,
      }))
    },
    /** False when it was changed since `revision`. */
    async put(vmId: string, stored: StoredSchedule, revision: number): Promise<boolean> {
      const key = keyOf(vmId)
      return (await store.commit([{ op: 'put', key, value: Stored.parse(stored) }], [{ key, revision }])).ok
    },
    async delete(vmId: string): Promise<void> {
      await store.commit([{ op: 'delete', key: keyOf(vmId) }])
    },
  }
}

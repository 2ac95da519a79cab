import type { Core } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { bufferedRecords } from './buffered-records.ts'
import { StoredAlert } from './stored-alert.schema.ts'

const alertRecord = defineRecord({
  key: 'settings/alert-',
  schema: StoredAlert,
  scope: { follows: (alert: StoredAlert) => alert.resource },
})

/** One record for each problem, however often it occurs. */
export function alertStore({ store, log }: Pick<Core, 'store' | 'log'>, changed: () => void) {
  const records = bufferedRecords(openRecords(store, alertRecord), { changed, log })
  return {
    start: records.start,
    catchUp: records.catchUp,
    all: records.all,
    get: (id: string) => records.get(id),
    put: async (alert: StoredAlert) => await records.put(alert.id, alert),
    remove: async (id: string) => await records.put(id, undefined),
  }
}
export type AlertStore = ReturnType<typeof alertStore>

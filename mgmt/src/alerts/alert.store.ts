import type { Core } from '../core/api/ports.ts'
import { parseStored } from '../core/lib/parse-stored.ts'
import { kindPrefix } from '../core/store/keys.ts'
import { bufferedRecords } from './buffered-records.ts'
import { StoredAlert } from './stored-alert.schema.ts'

const ALERTS = `${kindPrefix('settings')}alert-`

/** One record for each problem, however often it occurs. */
export function alertStore({ store, log }: Pick<Core, 'store' | 'log'>, changed: () => void) {
  const records = bufferedRecords(store, ALERTS, { parse: value => parseStored(StoredAlert, value), changed, log })
  const keyOf = (id: string) => `${ALERTS}${id}`
  return {
    start: records.start,
    catchUp: records.catchUp,
    all: records.all,
    get: (id: string) => records.get(keyOf(id)),
    put: async (alert: StoredAlert) => await records.put(keyOf(alert.id), alert),
    remove: async (id: string) => await records.put(keyOf(id), undefined),
  }
}
export type AlertStore = ReturnType<typeof alertStore>

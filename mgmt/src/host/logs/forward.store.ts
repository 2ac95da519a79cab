import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import { ForwardConfig, NOT_FORWARDED } from './forward.schema.ts'

const forwardRecord = defineRecord({ key: 'settings/log-forward-', schema: ForwardConfig, scope: 'host' })

/** The settings of each host with their store revision, which is 0 without settings. */
export function forwardStore(store: Store) {
  const records = openRecords(store, forwardRecord)
  return {
    async get(hostId: string): Promise<{ config: ForwardConfig; revision: number }> {
      const entry = await records.get(hostId)
      if (entry === undefined) return { config: NOT_FORWARDED, revision: 0 }
      return { config: entry.value, revision: entry.revision }
    },
    /** False when the settings were changed since `revision`. */
    async put(hostId: string, config: ForwardConfig, revision: number): Promise<boolean> {
      return (await records.put(hostId, config, revision)) !== undefined
    },
  }
}

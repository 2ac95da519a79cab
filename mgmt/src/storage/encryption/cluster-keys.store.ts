import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'
import type { HostKeys } from './host-keys.ts'

const keyRecord = defineRecord({
  key: 'settings/pool-key-',
  schema: z.strictObject({ key: z.string() }),
  secrets: { key: 'pool-key' },
  scope: { follows: 'pools' },
})

/** The keys of shared pools. Each host reads them from its copy of the store, so a power cut needs no quorum. */
export function clusterKeysIn(store: Store): HostKeys {
  const records = openRecords(store, keyRecord)
  return {
    read: async poolId => (await records.get(poolId))?.value.key,
    write: async (poolId, key) => void (await records.put(poolId, { key })),
    remove: async poolId => void (await records.delete(poolId)),
  }
}

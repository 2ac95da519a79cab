import { z } from 'zod'
import { defineRecord } from '../core/kinds/declarations.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import type { Store } from '../core/store/store.ts'

const clusterRecord = defineRecord({
  key: 'settings/cluster',
  schema: z.strictObject({ name: z.string() }),
  scope: 'cluster',
})

/** The default name of a cluster. */
const UNNAMED = 'cluster'

export function clusterStore(store: Store) {
  const record = openSingleton(store, clusterRecord)
  return {
    name: async (): Promise<string> => (await record.get())?.value.name ?? UNNAMED,
    rename: async (name: string): Promise<void> => void (await record.put({ name })),
  }
}

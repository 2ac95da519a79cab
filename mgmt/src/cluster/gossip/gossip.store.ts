import { randomBytes } from 'node:crypto'
import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import type { Store } from '../../core/store/store.ts'

/**
 * A cluster that some hosts continue without the others starts without it, so that the two parts do not receive each
 * other's messages.
 */
export const gossipRecord = defineRecord({
  key: 'settings/gossip',
  schema: z.strictObject({ key: z.base64().length(44) }),
  secrets: { key: 'gossip-key' },
  scope: 'cluster',
})

/** The key that all members share; undefined until one of them could create it. */
export async function gossipKey(store: Store, isWritable: boolean): Promise<string | undefined> {
  const record = openSingleton(store, gossipRecord)
  const found = await record.get()
  if (found !== undefined || !isWritable) return found?.value.key
  const key = randomBytes(32).toString('base64')
  return (await record.put({ key }, 0)) === undefined ? undefined : key
}

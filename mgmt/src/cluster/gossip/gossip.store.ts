import { randomBytes } from 'node:crypto'
import { z } from 'zod'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'

/**
 * A cluster that some hosts continue without the others starts without it, so that the two parts do not receive each
 * other's messages.
 */
export const GOSSIP_KEY = recordKey('settings', 'gossip')
const Stored = z.strictObject({ key: z.base64().length(44) })

/** The key that all members share; undefined until one of them could create it. */
export async function gossipKey(store: Store, isWritable: boolean): Promise<string | undefined> {
  const found = await store.get(GOSSIP_KEY)
  if (found !== undefined) return parseStored(Stored, found.value).key
  if (!isWritable) return undefined
  const value = Stored.parse({ key: randomBytes(32).toString('base64') })
  const { ok } = await store.commit([{ op: 'put', key: GOSSIP_KEY, value }], [{ key: GOSSIP_KEY, revision: 0 }])
  return ok ? value.key : undefined
}

import type { Keyring } from '../../core/secrets/envelope.ts'
import { encryptFields } from '../../core/secrets/fields.ts'
import type { Entry } from '../../core/store/store.ts'

/** For filling a new etcd or a new copy, which bypasses the store. */
export async function encryptedForCluster<C extends { entries: Entry[] }>(content: C, keyring: Keyring): Promise<C> {
  const encrypted = async (entry: Entry) => ({ ...entry, value: await encryptFields(entry.key, entry.value, keyring) })
  return { ...content, entries: await Promise.all(content.entries.map(encrypted)) }
}

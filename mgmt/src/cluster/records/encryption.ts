import { keyOf } from '../../core/kinds/keys.ts'
import { FIRST_LEVEL } from '../../core/level/level.rules.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { ENCRYPTION_LEVEL, encryptedStore } from '../../core/secrets/encrypted-store.ts'
import type { Keyring } from '../../core/secrets/envelope.ts'
import { encryptFields } from '../../core/secrets/fields.ts'
import type { Entry, Store } from '../../core/store/store.ts'
import { confirmedStore, levelRecord } from '../level/level.store.ts'

/** Each store has its own keys and its own level, so a record that moves is stored as its destination requires. */

export const confirmedLevelOf = async (hostStore: Store): Promise<number> =>
  (await confirmedStore(hostStore).get())?.value.level ?? FIRST_LEVEL

const levelIn = (entry: Entry | undefined) => tryParseStored(levelRecord.schema, entry?.value)?.level ?? FIRST_LEVEL

export const clusterLevelOf = async (copy: Store): Promise<number> => levelIn(await copy.get(keyOf(levelRecord)))

/** Encrypts once this host cannot roll back. */
export const encryptedHostStore = <S extends Store>(store: S, keyring: Keyring): S =>
  encryptedStore(store, keyring, () => confirmedLevelOf(store))

/** Encrypts once no member can roll back. */
export const encryptedClusterStore = <S extends Store>(copy: S, keyring: Keyring): S =>
  encryptedStore(copy, keyring, () => clusterLevelOf(copy))

/** For filling a new etcd or a new copy, which bypasses the store. */
export async function encryptedForCluster<C extends { entries: Entry[] }>(content: C, keyring: Keyring): Promise<C> {
  if (levelIn(content.entries.find(({ key }) => key === keyOf(levelRecord))) < ENCRYPTION_LEVEL) return content
  const encrypted = async (entry: Entry) => ({ ...entry, value: await encryptFields(entry.key, entry.value, keyring) })
  return { ...content, entries: await Promise.all(content.entries.map(encrypted)) }
}

import { entriesOf, idOf } from '../kinds/keys.ts'
import { allDeclarations, type Declaration } from '../kinds/registry.ts'
import { transact } from '../kinds/transaction.ts'
import type { Entry, Store } from '../store/store.ts'
import { type SecretField, secretFieldsOf } from './fields.ts'

/** A secret without its value. */
export interface StoredSecret extends SecretField {
  readonly declaration: Declaration
  readonly recordId: string
}

async function* entriesWithSecrets(store: Store): AsyncGenerator<[Declaration, Entry]> {
  for (const declaration of allDeclarations().filter(({ secrets }) => secrets !== undefined))
    for (const entry of await entriesOf(store, declaration)) yield [declaration, entry]
}

export async function secretsIn(store: Store): Promise<StoredSecret[]> {
  return (await Array.fromAsync(entriesWithSecrets(store))).flatMap(([declaration, { key, value }]) =>
    secretFieldsOf(value).map(field => ({ ...field, declaration, recordId: idOf(declaration, key) })),
  )
}

/** Writes the records again whose secrets are not encrypted, or with a key that `isOutdated`. */
export async function encryptAgain(store: Store, isOutdated: (keyId: string) => boolean): Promise<void> {
  const isDue = ({ value }: Entry) =>
    secretFieldsOf(value).some(({ keyId, isReadable }) => isReadable && (keyId === undefined || isOutdated(keyId)))
  const rewriting = (key: string) => async () => {
    const entry = await store.get(key)
    if (entry === undefined || !isDue(entry)) return {}
    return { operations: [{ op: 'put' as const, key, value: entry.value }], reads: [{ key, revision: entry.revision }] }
  }
  for await (const [, entry] of entriesWithSecrets(store))
    if (isDue(entry)) await transact(store, [rewriting(entry.key)])
}

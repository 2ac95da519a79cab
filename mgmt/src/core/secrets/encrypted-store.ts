import { LONG_LIST } from '../store/listings.ts'
import type { Operation, Store } from '../store/store.ts'
import type { Keyring } from './envelope.ts'
import { declaredSecrets, decryptFields, encryptFields, mayHaveSecrets } from './fields.ts'

const writesSecrets = ({ op, key }: Operation) => op === 'put' && declaredSecrets(key) !== undefined

/** Encrypts the fields that are declared as `secrets` on their way into `inner`, and decrypts them on their way out. */
export function encryptedStore<S extends Store>(inner: S, keyring: Keyring): S {
  const decrypted = <E extends { key: string; value?: unknown }>(entry: E): E =>
    declaredSecrets(entry.key) === undefined || entry.value === undefined
      ? entry
      : { ...entry, value: decryptFields(entry.key, entry.value, keyring) }

  const encrypted = async (operation: Operation): Promise<Operation> => {
    if (operation.op !== 'put' || !writesSecrets(operation)) return operation
    const { key, value } = operation
    return { ...operation, value: await encryptFields(key, value, keyring, (await outer.get(key))?.value) }
  }

  const outer: Pick<Store, 'get' | 'list' | 'commit' | 'watch'> = {
    async get(key) {
      const entry = await inner.get(key)
      return entry && decrypted(entry)
    },
    async list(prefix, options) {
      const { entries, revision } = await inner.list(prefix, options)
      // For a long list, that is quicker than looking up the declaration of each entry.
      const isPlain = entries.length >= LONG_LIST && !mayHaveSecrets(prefix)
      return { entries: isPlain ? entries : entries.map(decrypted), revision }
    },
    async commit(operations, conditions) {
      const encrypts = operations.some(writesSecrets)
      return await inner.commit(encrypts ? await Promise.all(operations.map(encrypted)) : operations, conditions)
    },
    async *watch(prefix, fromRevision, signal) {
      for await (const change of inner.watch(prefix, fromRevision, signal)) yield decrypted(change)
    },
  }
  return { ...inner, ...outer }
}

import { toBase64 } from '../../../system/etcd/client.ts'
import type { Condition, Operation } from '../store.ts'
import { ORIGIN } from './messages.ts'

/**
 * A key of this host that a commit writes, on condition that it is unchanged. So a commit can be repeated until there
 * is a response: it happens at most once, and the key shows whether it did.
 */
export interface Mark {
  key: string
  /** etcd's revision of the key. */
  revision: number
}

export interface Transaction {
  operations: readonly Operation[]
  conditions: readonly Condition[]
  offset: number
  /** Absent when nothing would change. */
  mark: Mark | undefined
  /** The value that is written to the key. */
  token: string
  /** Set on a retry: if this attempt fails, the earlier one must not succeed later. */
  isRepeated: boolean
}

/**
 * etcd's revision for one of the store. Revisions from before the cluster never match, and are not confused with an
 * absent key.
 */
const toEtcd = (revision: number, offset: number): number => (revision === 0 ? 0 : Math.max(revision - offset, 1))

const write = (operation: Operation) =>
  operation.op === 'delete'
    ? { request_delete_range: { key: toBase64(operation.key) } }
    : {
        request_put: {
          key: toBase64(operation.key),
          value: toBase64(JSON.stringify(operation.value)),
          ...(operation.lease === undefined ? {} : { lease: operation.lease }),
        },
      }

/** The body of etcd's `kv/txn`. A transaction without success reads the conditions' keys, then that of the mark. */
export function toTxn({ operations, conditions, offset, mark, token, isRepeated }: Transaction): object {
  const unchanged = (key: string, revision: number) => ({
    key: toBase64(key),
    target: 'MOD',
    result: 'EQUAL',
    mod_revision: revision,
  })
  const read = (key: string) => ({ request_range: { key: toBase64(key) } })
  // The endpoint may by now belong to another cluster.
  const isOurs = { key: toBase64(ORIGIN), target: 'VALUE', result: 'EQUAL', value: toBase64(`${offset}`) }
  const compare = [isOurs, ...conditions.map(({ key, revision }) => unchanged(key, toEtcd(revision, offset)))]
  const failure = conditions.map(({ key }) => read(key))
  if (mark === undefined) return { compare, success: operations.map(write), failure }
  const put = (value: string) => ({ request_put: { key: toBase64(mark.key), value: toBase64(value) } })
  // The token stays: this response may be lost too, and the next attempt has to find that an earlier one has succeeded.
  const isDone = { key: toBase64(mark.key), target: 'VALUE', result: 'EQUAL', value: toBase64(token) }
  const prevent = { request_txn: { compare: [isDone], failure: [put('')] } }
  return {
    compare: [...compare, unchanged(mark.key, mark.revision)],
    success: [...operations.map(write), put(token)],
    failure: [...failure, read(mark.key), ...(isRepeated ? [prevent] : [])],
  }
}

/** The keys whose conditions failed, from the reads of an unsuccessful transaction. */
export const conflictsOf = (
  conditions: readonly Condition[],
  offset: number,
  found: readonly (number | undefined)[],
): string[] =>
  conditions.filter(({ revision }, index) => (found[index] ?? 0) !== toEtcd(revision, offset)).map(({ key }) => key)

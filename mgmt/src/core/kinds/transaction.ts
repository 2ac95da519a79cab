import { ApiError } from '../api/errors.ts'
import type { Condition, Operation, Store } from '../store/store.ts'

/** A part of a commit. */
export interface Write {
  readonly operations?: readonly Operation[]
  /** What the caller requires: the transaction fails when one of them does not hold. */
  readonly conditions?: readonly Condition[]
  /** What the operations were derived from: they are derived again when one of these keys has changed. */
  readonly reads?: readonly Condition[]
}

/** Prepares a part of a commit from the current records. It is called again for each attempt. */
export type Step = () => Write | Promise<Write>

const ATTEMPTS = 20

/** Commits all steps or none. Resolves with the new revision, or with undefined when a condition does not hold. */
export async function transact(store: Store, steps: readonly Step[]): Promise<number | undefined> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const writes = await Promise.all(steps.map(step => step()))
    const conditions = writes.flatMap(write => write.conditions ?? [])
    const reads = writes.flatMap(write => write.reads ?? [])
    // etcd refuses a transaction that writes a key twice.
    const operations = new Map(writes.flatMap(write => write.operations ?? []).map(each => [each.key, each]))
    const result = await store.commit([...operations.values()], [...conditions, ...reads])
    if (result.ok) return result.revision
    if (conditions.some(({ key }) => result.conflicts.includes(key))) return undefined
  }
  throw changedMeanwhile()
}

export const changedMeanwhile = () =>
  new ApiError('etag_mismatch', 'This resource was changed by someone else. Reload it and try again.')

export const joinWrites = (...writes: readonly Write[]): Write => ({
  operations: writes.flatMap(write => write.operations ?? []),
  conditions: writes.flatMap(write => write.conditions ?? []),
  reads: writes.flatMap(write => write.reads ?? []),
})

/** The condition that a key stays as it is now. */
export const asItIs = async (store: Store, key: string): Promise<Condition> => ({
  key,
  revision: (await store.get(key))?.revision ?? 0,
})

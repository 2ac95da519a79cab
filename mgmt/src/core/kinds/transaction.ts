import { ApiError } from '../api/errors.ts'
import { inTurns } from '../lib/in-turn.ts'
import { checkCommit, noteCommit } from '../loss/check-loss.ts'
import type { Change } from '../loss/judge.ts'
import type { Allocation } from '../quotas/allocations.ts'
import { withinQuotas } from '../quotas/within-quota.ts'
import type { Condition, Operation, Store } from '../store/store.ts'

/** A part of a commit. */
export interface Write {
  readonly operations?: readonly Operation[]
  /** What the caller requires: the transaction fails when one of them does not hold. */
  readonly conditions?: readonly Condition[]
  /** What the operations were derived from: they are derived again when one of these keys has changed. */
  readonly reads?: readonly Condition[]
  /** Many commits write one of its keys, such as those of a hundred clones: after a conflict, they take turns. */
  readonly isContended?: boolean
  /** What it adds to projects. The commit throws `quota_exceeded` when the sum does not fit. */
  readonly allocations?: readonly Allocation[]
  /** The resources that it writes. The commit throws `would_lose` when they end a protection unasked. */
  readonly changes?: readonly Change[]
}

/** Prepares a part of a commit from the current records. It is called again for each attempt. */
export type Step = () => Write | Promise<Write>

const ATTEMPTS = 20
/** Another host may win with each commit of its own queue. */
const CONTENDED_ATTEMPTS = 200

const queues = new WeakMap<Store, ReturnType<typeof inTurns>>()

function queueOf(store: Store) {
  const queue = queues.get(store) ?? inTurns()
  queues.set(store, queue)
  return queue
}

/** Commits all steps or none. Resolves with the new revision, or with undefined when a condition does not hold. */
export const transact = (store: Store, steps: readonly Step[]) => commitSteps(store, steps, false)

async function commitSteps(store: Store, steps: readonly Step[], hasTurn: boolean): Promise<number | undefined> {
  for (let attempt = 0; attempt < (hasTurn ? CONTENDED_ATTEMPTS : ATTEMPTS); attempt++) {
    const writes = await Promise.all(steps.map(step => step()))
    writes.push(
      ...(await withinQuotas(
        store,
        writes.flatMap(write => write.allocations ?? []),
      )),
    )
    const changes = writes.flatMap(write => write.changes ?? [])
    checkCommit(changes)
    const conditions = writes.flatMap(write => write.conditions ?? [])
    const reads = writes.flatMap(write => write.reads ?? [])
    // etcd refuses a transaction that writes a key twice.
    const operations = new Map(writes.flatMap(write => write.operations ?? []).map(each => [each.key, each]))
    const result = await store.commit([...operations.values()], [...conditions, ...reads])
    if (result.ok) {
      noteCommit(changes)
      return result.revision
    }
    if (conditions.some(({ key }) => result.conflicts.includes(key))) return undefined
    if (!hasTurn && writes.some(write => write.isContended))
      return await queueOf(store)(() => commitSteps(store, steps, true))
  }
  throw changedMeanwhile()
}

export const changedMeanwhile = () =>
  new ApiError('etag_mismatch', 'This resource was changed by someone else. Reload it and try again.')

export const joinWrites = (...writes: readonly Write[]): Write => ({
  operations: writes.flatMap(write => write.operations ?? []),
  conditions: writes.flatMap(write => write.conditions ?? []),
  reads: writes.flatMap(write => write.reads ?? []),
  allocations: writes.flatMap(write => write.allocations ?? []),
  changes: writes.flatMap(write => write.changes ?? []),
  isContended: writes.some(write => write.isContended),
})

/** Several steps as one. */
export const allOf =
  (steps: readonly Step[]): Step =>
  async () =>
    joinWrites(...(await Promise.all(steps.map(step => step()))))

/** The condition that a key stays as it is now. */
export const asItIs = async (store: Store, key: string): Promise<Condition> => ({
  key,
  revision: (await store.get(key))?.revision ?? 0,
})

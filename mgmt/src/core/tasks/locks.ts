import { EventEmitter, once } from 'node:events'
import type { ResourceRef } from '../api/common.schema.ts'
import { ApiError } from '../api/errors.ts'
import type { Task } from './task.schema.ts'

/** Reconciling takes a few calls to an engine. When that hangs, clients get a response before they time out. */
const RECONCILE_WAIT_MS = 20_000

/** A lock that outlasts tasks: an operation has left the resource in a state that only some requests can deal with. */
export interface Hold {
  /** Completes `"web" is busy: …`. */
  operation: string
  /** The verbs that it admits. With `background`, the work of the service does not wait. */
  allows: readonly string[]
  /** Replaces the error `locked`, where waiting does not help. */
  refusal?(): ApiError
}

/** What is checked in the tick that takes a lock, so that nothing can come between. */
export interface Admission {
  /** All that the operation does: each hold must allow each. Without the list, every hold refuses it. */
  verbs?: readonly string[]
  /** Throws to refuse. With `isResumed`, a task takes its lock again. */
  check?(isResumed: boolean): void
}

/**
 * One lock for each resource ([ADR 116](../../../../adr/0116-one-lock-for-each-resource.md)). Its holder is a task, an
 * edit or a reconciliation. An `operation` completes `"web" is busy: …`. Locks are in memory, like the work they guard.
 */
export interface Locks {
  /** Runs a short change that a client has requested. Throws `locked`, like the start of a task. */
  edit<T>(target: ResourceRef, operation: string, run: () => Promise<T>, admission?: Admission): Promise<T>
  /**
   * Waits for the lock, and runs a short change that nobody has requested. Clients cannot see it coming, so their tasks
   * and edits wait for it instead of failing.
   */
  reconcile<T>(target: ResourceRef, operation: string, signal: AbortSignal, run: () => Promise<T>): Promise<T>
  /**
   * Waits for the locks, and runs work that may take long but yields to everything else: its signal is aborted as soon as
   * another holder wants one of them.
   */
  whileIdle<T>(ids: readonly string[], operation: string, signal: AbortSignal, run: Yielding<T>): Promise<T>
  /** Waits for the lock, and calls `take`. A task or an edit that `take` starts before its first `await` gets the lock. */
  whenFree<T>(targetId: string, signal: AbortSignal, take: () => T | Promise<T>): Promise<T>
  /** Throws `locked` during a task or an edit, and the refusal of a hold that does not allow all `verbs`. */
  assertFree(target: ResourceRef, verbs?: readonly string[]): void
  /** Whether `whenFree` would wait for more than `whileIdle` to yield. */
  isLocked(targetId: string): boolean
  /** What `assertFree` would refuse for, as an `operation`. */
  operationOn(targetId: string, request?: string): string | undefined
  /** The task that holds the lock, if a task does. */
  holder(targetId: string): Task | undefined
  /** Places or lifts a hold. It is idempotent. */
  setHold(targetId: string, hold: Hold, isHeld: boolean): void
  hasHold(targetId: string, hold: Hold): boolean
}

type Yielding<T> = (signal: AbortSignal) => Promise<T>

type Holder =
  | { kind: 'task'; taskId: string }
  | { kind: 'edit' | 'reconciliation'; operation: string }
  | { kind: 'idle'; operation: string; yielding: AbortController }

/** The reason in the signal of `whileIdle`. */
export const YIELDED = new ApiError('locked', 'Another operation has interrupted it.')

const busy = ({ name }: ResourceRef, operation: string) =>
  new ApiError('locked', `"${name}" is busy: ${operation}. Try again when that has finished.`, { details: {} })

function busyWithTask({ id, name }: ResourceRef, { id: taskId, title, requestor }: Task): ApiError {
  const message = `"${name}" is busy with the task "${title}". Wait for it to finish, or cancel it.`
  return new ApiError('locked', message, { details: { taskId, title, requestor, target: id } })
}

/** `onEdited` is called when an edit or a reconciliation has released its lock. */
export function createLocks(
  taskOf: (taskId: string) => Task,
  onEdited: (target: ResourceRef) => void,
  reconcileWaitMs = RECONCILE_WAIT_MS,
) {
  const holders = new Map<string, Holder>()
  const holds = new Map<string, Hold[]>()
  /** Emits the id of a resource whose lock or hold was released. */
  const released = new EventEmitter().setMaxListeners(0)

  const nextRelease = (id: string, signal: AbortSignal) =>
    once(released, id, { signal }).catch(() => signal.throwIfAborted())
  const release = (id: string) => {
    holders.delete(id)
    released.emit(id)
  }
  const demandRelease = (id: string, signal: AbortSignal) => {
    const holder = holders.get(id)
    if (holder?.kind === 'idle') holder.yielding.abort(YIELDED)
    return nextRelease(id, signal)
  }
  const yields = (id: string) => holders.get(id)?.kind === 'idle'
  const isReconciling = ({ id }: ResourceRef) => holders.get(id)?.kind === 'reconciliation' || yields(id)
  const holdAgainst = (id: string, verbs: Admission['verbs']) =>
    holds.get(id)?.find(({ allows }) => !verbs?.every(verb => allows.includes(verb)))
  const isLocked = (id: string) => (holders.has(id) && !yields(id)) || holdAgainst(id, ['background']) !== undefined
  const isTaken = (id: string) => isLocked(id) || yields(id)

  const assertUnlocked = (target: ResourceRef) => {
    const holder = holders.get(target.id)
    if (holder === undefined) return
    throw holder.kind === 'task' ? busyWithTask(target, taskOf(holder.taskId)) : busy(target, holder.operation)
  }

  const assertAdmitted = (targets: readonly ResourceRef[], { verbs, check }: Admission, isResumed = false) => {
    for (const target of targets) {
      const hold = holdAgainst(target.id, verbs)
      if (hold !== undefined) throw hold.refusal?.() ?? busy(target, hold.operation)
    }
    check?.(isResumed)
  }

  /** Calls `take` in the same tick in which it finds no obstacle, so that no other waiter can come between. */
  const waitFor = async <T>(obstacle: () => string | undefined, signal: AbortSignal, take: () => T | Promise<T>) => {
    for (let id = obstacle(); id !== undefined; id = obstacle()) await demandRelease(id, signal)
    return await take()
  }

  /** For a request: waits for reconciliations, and throws `locked` for any other holder. */
  const admit = async <T>(
    targets: readonly ResourceRef[],
    admission: Admission,
    take: () => T | Promise<T>,
  ): Promise<T> => {
    let deadline: AbortSignal | undefined
    for (let target = targets.find(isReconciling); target && !deadline?.aborted; target = targets.find(isReconciling)) {
      deadline ??= AbortSignal.timeout(reconcileWaitMs)
      await demandRelease(target.id, deadline).catch(() => {})
    }
    for (const target of targets) assertUnlocked(target)
    assertAdmitted(targets, admission)
    return await take()
  }

  const runLocked = async <T>(target: ResourceRef, holder: Holder, run: () => Promise<T>): Promise<T> => {
    holders.set(target.id, holder)
    try {
      return await run()
    } finally {
      release(target.id)
      onEdited(target)
    }
  }

  const locks: Locks = {
    isLocked,
    edit: (target, operation, run, admission = {}) =>
      admit([target], admission, () => runLocked(target, { kind: 'edit', operation }, run)),
    reconcile: (target, operation, signal, run) =>
      locks.whenFree(target.id, signal, () => runLocked(target, { kind: 'reconciliation', operation }, run)),
    async whileIdle(ids, operation, signal, run) {
      for (let id = ids.find(isTaken); id !== undefined; id = ids.find(isTaken)) await nextRelease(id, signal)
      const yielding = new AbortController()
      for (const id of ids) holders.set(id, { kind: 'idle', operation, yielding })
      try {
        return await run(AbortSignal.any([signal, yielding.signal]))
      } finally {
        for (const id of ids) release(id)
      }
    },
    whenFree: (id, signal, take) => waitFor(() => (isTaken(id) ? id : undefined), signal, take),
    assertFree(target, verbs = []) {
      if (!isReconciling(target)) assertUnlocked(target)
      assertAdmitted([target], { verbs })
    },
    operationOn(id, request) {
      const holder = holders.get(id)
      if (holder?.kind === 'task') return `the task "${taskOf(holder.taskId).title}" is running`
      if (holder?.kind === 'edit') return holder.operation
      return request === undefined ? undefined : holdAgainst(id, [request])?.operation
    },
    holder(id) {
      const holder = holders.get(id)
      return holder?.kind === 'task' ? taskOf(holder.taskId) : undefined
    },
    setHold(id, hold, isHeld) {
      const others = holds.get(id)?.filter(each => each !== hold) ?? []
      const next = isHeld ? [...others, hold] : others
      if (next.length > 0) holds.set(id, next)
      else holds.delete(id)
      if (!isHeld) released.emit(id)
    },
    hasHold: (id, hold) => holds.get(id)?.includes(hold) === true,
  }

  const isHolder = (task: Task, id: string) => locks.holder(id)?.id === task.id
  const take = ({ id: taskId, targets }: Task) => {
    for (const { id } of targets) holders.set(id, { kind: 'task', taskId })
  }

  return {
    locks,
    admit,
    take,
    takeAgain(task: Task, admission: Admission, signal: AbortSignal): Promise<void> {
      const obstacle = () => task.targets.find(({ id }) => holders.has(id) && !isHolder(task, id))?.id
      return waitFor(obstacle, signal, () => {
        assertAdmitted(task.targets, admission, true)
        take(task)
      })
    },
    release(task: Task): void {
      for (const { id } of task.targets) if (isHolder(task, id)) release(id)
    },
  }
}

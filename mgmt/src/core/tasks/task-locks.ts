import type { ResourceRef } from '../api/common.schema.ts'
import { ApiError } from '../api/errors.ts'
import { withDeadline } from '../lib/deadline.ts'
import type { Task } from './task.schema.ts'

/** Reconciling takes a few calls to an engine. When that hangs, clients get a response before they time out. */
export const RECONCILE_WAIT_MS = 20_000

export const busy = (name: string, reason: string) =>
  new ApiError('locked', `"${name}" is busy: ${reason}. Try again when that has finished.`, { details: {} })

const beingEdited = ({ name }: ResourceRef) => busy(name, 'its settings are being changed')

/**
 * One change to a resource at a time: a task, a short edit, or a reconciliation. The locks are in memory: no change
 * outlives the service. `onEdited` is called when an edit or a reconciliation has released its lock.
 */
export function taskLocks(taskOf: (taskId: string) => Task | undefined, onEdited: (target: ResourceRef) => void) {
  const holders = new Map<string, string>()
  const editing = new Set<string>()
  const reconciling = new Map<string, Promise<void>>()

  const holder = (targetId: string): Task | undefined => {
    const taskId = holders.get(targetId)
    return taskId === undefined ? undefined : taskOf(taskId)
  }

  const assertFree = (target: ResourceRef): void => {
    if (editing.has(target.id)) throw beingEdited(target)
    const task = holder(target.id)
    if (task === undefined) return
    const message = `"${target.name}" is busy with the task "${task.title}". Wait for it to finish, or cancel it.`
    const details = { taskId: task.id, title: task.title, requestor: task.requestor, target: target.id }
    throw new ApiError('locked', message, { details })
  }

  /** Waits for reconciliations, checks like `assertFree`, and calls `take`, which has to lock before it yields. */
  const whenFree = async <T>(targets: readonly ResourceRef[], take: () => T | Promise<T>): Promise<T> => {
    const awaited = targets.flatMap(({ id }) => reconciling.get(id) ?? [])
    if (awaited.length > 0) await withDeadline(Promise.all(awaited), RECONCILE_WAIT_MS, 'still busy').catch(() => {})
    for (const target of targets) {
      if (reconciling.has(target.id)) throw beingEdited(target)
      assertFree(target)
    }
    return await take()
  }

  return {
    holder,
    assertFree,
    whenFree,
    take(task: Task): void {
      for (const { id } of task.targets) holders.set(id, task.id)
    },
    release(task: Task): void {
      for (const { id } of task.targets) if (holders.get(id) === task.id) holders.delete(id)
    },
    edit: <T>(target: ResourceRef, run: () => Promise<T>): Promise<T> =>
      whenFree([target], async () => {
        editing.add(target.id)
        try {
          return await run()
        } finally {
          editing.delete(target.id)
          onEdited(target)
        }
      }),
    reconcile: (target: ResourceRef, run: () => Promise<void>): Promise<void> =>
      whenFree([target], async () => {
        const ended = Promise.withResolvers<void>()
        reconciling.set(target.id, ended.promise)
        try {
          await run()
        } finally {
          reconciling.delete(target.id)
          ended.resolve()
          onEdited(target)
        }
      }),
  }
}

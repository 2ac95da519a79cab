import { addAbortListener } from 'node:events'
import type { Logger } from 'pino'
import type { ResourceRef } from '../api/common.schema.ts'
import { ApiError, notFound } from '../api/errors.ts'
import type { EventHub } from '../events/event-hub.ts'
import { asTask } from '../loss/check-loss.ts'
import { asOwnGroup, type Consumer } from '../shares/share.rules.ts'
import { createShares, type Release } from '../shares/shares.ts'
import type { SqlDatabase } from '../store/database.ts'
import { type Admission, createLocks } from './locks.ts'
import { failed, interrupted, newTask, now, succeeded, withLine } from './running-task.ts'
import type { Task } from './task.schema.ts'
import { KEEP_TASKS, type TaskStore, taskStore } from './task.store.ts'
import { CANCELLED, type TaskControl, type TaskEngine, type TaskSpec } from './task-engine.ts'

/** Minimum time between two updates of a task's progress, in milliseconds. */
const PUBLISH_EVERY_MS = 500
/** Old tasks are deleted once per this many new ones. */
const PRUNE_EVERY = 500
/** The tasks of administrators are not limited. */
export const RUNNING_TASKS = { total: 1_000, reserve: 0, perProject: 200, perUser: 100 }

/** The engine with what the composition root and the task routes need. */
export interface TaskRunner extends TaskEngine {
  get(id: string): Task
  list: TaskStore['list']
  /** False while a user or their project has too many tasks that are pending or running. */
  mayStart(consumer: Consumer): boolean
  /** Aborts running tasks and waits for them, at most `graceMs` milliseconds. No task starts afterwards. */
  close(graceMs: number): Promise<void>
}

interface Running {
  task: Task
  admission: Admission
  abort: AbortController
  why?: 'cancel' | 'stop'
  timer?: NodeJS.Timeout
  ended: Promise<Task>
  releaseShare?: Release
}

/** What a task keeps when it is resumed after a service restart. */
const partOf = ({ log, createdAt, startedAt }: Task) => ({ log, createdAt, startedAt })

/** Runs tasks and stores them in `host.db`. Tasks that were interrupted by a crash are marked as such here. */
export function createTaskRunner(
  db: SqlDatabase,
  events: EventHub,
  log: Logger,
  { pruneEvery = PRUNE_EVERY, keepTasks = KEEP_TASKS, consumerNamed = asOwnGroup, trustedNow = Date.now } = {},
): TaskRunner {
  const store = taskStore(db)
  const running = new Map<string, Running>()
  const shares = createShares(RUNNING_TASKS)
  const notify = ({ kind, id }: ResourceRef) => events.resource(kind, id, 'updated')
  const get = (id: string): Task => {
    const task = running.get(id)?.task ?? store.get(id)
    if (task === undefined) throw notFound('task', id)
    return task
  }
  const { locks, ...taskLocks } = createLocks(get, notify)
  let closing = false
  let sincePrune = 0

  /** Saving a task is best effort: a full disk must end neither the task nor the service. */
  const logOnFailure = (what: string, write: () => void) => {
    try {
      write()
    } catch (error) {
      log.error({ err: error }, what)
    }
  }
  const persist = (task: Task) => logOnFailure('a task was not persisted', () => store.update(task))
  const prune = () =>
    logOnFailure('old tasks could not be deleted', () => store.prune(keepTasks, consumerNamed, trustedNow()))

  for (const task of store.unfinished()) persist(interrupted(task))
  prune()

  const publish = (task: Task) => {
    persist(task)
    events.task(task)
  }

  /** Publishes all changes within a short time at once. */
  const touch = (entry: Running) => {
    entry.timer ??= setTimeout(() => {
      delete entry.timer
      publish(entry.task)
    }, PUBLISH_EVERY_MS).unref()
  }

  const notifyTargets = (task: Task) => {
    for (const target of task.targets) notify(target)
  }

  const contextOf = (entry: Running): TaskControl => ({
    taskId: entry.task.id,
    signal: entry.abort.signal,
    log(message) {
      if (!running.has(entry.task.id)) return
      entry.task = withLine(entry.task, message)
      touch(entry)
    },
    progress(done, total, unit = 'steps') {
      if (!running.has(entry.task.id)) return
      entry.task = { ...entry.task, progress: { done, total, unit } }
      touch(entry)
    },
    setQueued(isQueued) {
      const status = isQueued ? 'pending' : 'running'
      if (!running.has(entry.task.id) || entry.task.status === status) return
      entry.task = { ...entry.task, status, startedAt: isQueued ? null : now() }
      publish(entry.task)
    },
    unlock: () => taskLocks.release(entry.task),
    async relock() {
      await taskLocks.takeAgain(entry.task, entry.admission, entry.abort.signal)
      notifyTargets(entry.task)
    },
  })

  const finish = (entry: Running, ended: Task): Task => {
    clearTimeout(entry.timer)
    entry.task = ended
    taskLocks.release(ended)
    entry.releaseShare?.()
    running.delete(ended.id)
    publish(ended)
    notifyTargets(ended)
    return ended
  }

  const execute = async (entry: Running, run: (context: TaskControl) => Promise<void>): Promise<Task> => {
    try {
      await run(contextOf(entry))
      return finish(entry, succeeded(entry.task))
    } catch (error) {
      const why = entry.abort.signal.aborted ? entry.why : error === CANCELLED ? 'cancel' : undefined
      const ended = failed(entry.task, error, why)
      if (ended.error?.code === 'internal') log.error({ err: error, taskId: ended.id, kind: ended.kind }, 'task failed')
      return finish(entry, ended)
    }
  }

  const begin = (spec: TaskSpec, run: (context: TaskControl) => Promise<void>): Task => {
    if (closing) throw new ApiError('unavailable', 'The service is stopping. Try again in a moment.')
    const before = spec.continues === undefined ? undefined : store.get(spec.continues)
    const task = { ...newTask(spec), ...(spec.continues && { id: spec.continues }), ...(before && partOf(before)) }
    if (before === undefined) store.insert(task)
    else store.update(task)
    const entry: Running = { task, admission: spec, abort: new AbortController(), ended: Promise.resolve(task) }
    const consumer = consumerNamed(task.requestor)
    if (!consumer.isAdministrator) entry.releaseShare = shares.add(consumer)
    running.set(task.id, entry)
    taskLocks.take(task)
    events.task(task)
    notifyTargets(task)
    entry.ended = asTask(task.title, () => Promise.resolve().then(() => execute(entry, run)))
    sincePrune += 1
    if (sincePrune >= pruneEvery) {
      sincePrune = 0
      prune()
    }
    return task
  }

  const cancel = (entry: Running) => {
    entry.why ??= 'cancel'
    entry.abort.abort(CANCELLED)
  }

  return {
    ...locks,
    start: (spec, run) => taskLocks.admit(spec.targets, spec, () => begin(spec, run)),

    async wait(taskId, signal) {
      const ended = running.get(taskId)?.ended
      if (ended === undefined || signal === undefined) return (await ended) ?? get(taskId)
      const aborted = Promise.withResolvers<never>()
      using _listener = addAbortListener(signal, () => aborted.reject(signal.reason))
      return await Promise.race([ended, aborted.promise])
    },

    async preempt(targetId, ...kinds) {
      const entry = running.get(locks.holder(targetId)?.id ?? '')
      if (entry === undefined || !kinds.includes(entry.task.kind)) return
      if (entry.task.cancellable) cancel(entry)
      await entry.ended
    },

    get,
    mayStart: shares.isAvailable,

    list(filter) {
      const { items, total } = store.list(filter)
      return { items: items.map(task => running.get(task.id)?.task ?? task), total }
    },

    cancel(id) {
      const task = get(id)
      const entry = running.get(id)
      if (entry === undefined) throw new ApiError('illegal_state', 'Not possible: the task has already finished')
      if (!task.cancellable) throw new ApiError('illegal_state', 'Not possible: this task cannot be cancelled')
      cancel(entry)
      return entry.task
    },

    async close(graceMs) {
      closing = true
      for (const entry of running.values()) {
        entry.why ??= 'stop'
        entry.abort.abort(new ApiError('unavailable', 'The service is stopping'))
      }
      const deadline = new Promise<void>(resolve => setTimeout(resolve, graceMs).unref())
      await Promise.race([Promise.allSettled([...running.values()].map(entry => entry.ended)), deadline])
      for (const entry of running.values()) clearTimeout(entry.timer)
    },
  }
}

import { setImmediate as breathe } from 'node:timers/promises'
import type { AuditRecord } from '../auth/auth.schema.ts'
import type { ResourceRef } from '../core/api/common.schema.ts'
import { newId } from '../core/lib/id.ts'
import type { Consumer, ConsumerNamed } from '../core/shares/share.rules.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import type { FeatureContext } from '../feature.ts'
import type { BacklogStore } from './backlog.store.ts'
import type { ChainStore, Stream } from './chain.store.ts'
import { entryOfRequest, entryOfTask, objectsIn, type RequestDetails } from './entries.rules.ts'
import type { RetentionStore } from './retention.store.ts'

/** A task that ends within this time is recorded once, and tasks that end together share a commit. */
const GATHER_MS = 500
const BATCH = 200
/** How often it is checked whether a caller is about to displace the records of others. */
const CHECK_EVERY = 1_000

interface Parts {
  chains: ChainStore
  backlog: BacklogStore
  host(): ResourceRef
  nameOf(kind: string, id: string): Promise<string | undefined>
  consumerNamed: ConsumerNamed
  crowding: RetentionStore['crowding']
  /** Called with the number of new records. */
  recorded(count: number): void
}

/** Appends this host's requests and tasks to its chains. */
export function createRecorder(
  { tasks, events, log }: Pick<FeatureContext['core'], 'tasks' | 'events' | 'log'>,
  parts: Parts,
) {
  const { chains, backlog, host, nameOf, consumerNamed, crowding, recorded } = parts
  const waiting = new Map<string, Task>()
  const begun = new Set<string>()
  const shares = new Map<Stream, { appended: number; isFull?(consumer: Consumer): boolean }>()
  let timer: NodeJS.Timeout | undefined
  let unsubscribe = () => {}

  /** The records of those who have had their share of a chain go to `bulk`. */
  const withinShare = (stream: Stream, consumer: Consumer): Stream => {
    const share = shares.get(stream) ?? { appended: 0 }
    shares.set(stream, share)
    if (++share.appended % CHECK_EVERY === 0) share.isFull = crowding(stream, consumerNamed)
    return share.isFull?.(consumer) ? 'bulk' : stream
  }
  const streamOf = ({ who, outcome }: AuditRecord): Stream => {
    if (outcome === 'refused' || (outcome === 'failed' && who === 'anonymous')) return 'refusals'
    return who === 'system' ? 'bulk' : withinShare('changes', consumerNamed(who))
  }
  const streamOfTask = ({ requestor }: Task): Stream => {
    const consumer = consumerNamed(requestor)
    return consumer.isAdministrator ? 'tasks' : withinShare('tasks', consumer)
  }
  const chain = (record: AuditRecord, details: RequestDetails, more: { sealedAt?: string } = {}) => {
    chains.append(streamOf(record), { ...entryOfRequest(newId(), record, details, host()), ...more })
    backlog.markChained(record.id)
  }
  const chainTasks = (list: readonly Task[]) => {
    if (list.length === 0) return
    backlog.atOnce(() => {
      for (const task of list) chains.append(streamOfTask(task), entryOfTask(task, host()))
    })
    recorded(list.length)
  }

  const flush = () => {
    clearTimeout(timer)
    timer = undefined
    const list = [...waiting.values()]
    waiting.clear()
    for (const { id, endedAt } of list) if (endedAt === null) begun.add(id)
    try {
      chainTasks(list)
    } catch (error) {
      log.error({ err: error }, 'tasks were not added to the timeline')
    }
  }
  const note = (task: Task) => {
    if (task.endedAt !== null) begun.delete(task.id)
    else if (begun.has(task.id)) return
    waiting.set(task.id, task)
    timer ??= setTimeout(flush, GATHER_MS).unref()
  }

  const namesIn = async ({ target }: AuditRecord): Promise<RequestDetails> => {
    const named = objectsIn(target).map(async each => ({ ...each, name: (await nameOf(each.kind, each.id)) ?? '' }))
    return { objects: await Promise.all(named), changes: [] }
  }

  return {
    flush,
    /** Part of the commit that writes the audit record. The console has no details. */
    request(record: AuditRecord, details: RequestDetails | undefined): void {
      const isOfHost = record.target === `hosts/${host().id}`
      chain(record, details ?? { objects: isOfHost ? [host()] : [], changes: [] })
      recorded(1)
    },
    start() {
      unsubscribe = events.subscribe(
        undefined,
        event => event.type === 'task' && !events.isRelayed(event) && note(event.task),
        () => log.error('the timeline no longer records tasks'),
      )
    },
    /** Chains what an earlier version recorded, and the tasks that a crash interrupted. */
    async catchUp(sinceMs: number, signal: AbortSignal): Promise<void> {
      flush()
      const taskIds = backlog.taskIds(sinceMs)
      while (taskIds.length > 0) {
        signal.throwIfAborted()
        chainTasks(taskIds.splice(0, BATCH).map(tasks.get))
        await breathe()
      }
      for (let records = backlog.records(BATCH); records.length > 0; records = backlog.records(BATCH)) {
        const named = await Promise.all(records.map(async record => [record, await namesIn(record)] as const))
        if (signal.aborted) return
        const sealedAt = new Date().toISOString()
        backlog.atOnce(() => {
          for (const [record, details] of named) chain(record, details, { sealedAt })
        })
        recorded(records.length)
        await breathe()
      }
    },
    close() {
      unsubscribe()
      flush()
    },
  }
}

import { parseStored } from '../lib/parse-stored.ts'
import { type ConsumerNamed, type Count, surplusOf } from '../shares/share.rules.ts'
import type { SqlDatabase } from '../store/database.ts'
import { Task, type TaskStatus } from './task.schema.ts'

/** Ended tasks are kept for this time, up to this number. */
const KEEP_DAYS = 30
export const KEEP_TASKS = 10_000

/**
 * The stored form, which the previous release reads too: `targets` has the kinds of the first release, `laterTargets`
 * those of the second, and `otherTargets` the rest.
 */
const FIRST_KINDS = ['vms', 'images', 'volumes', 'uploads', 'pools', 'networks', 'hosts', 'tasks', 'tokens', 'settings']
const LATER_KINDS = ['snapshots', 'members', 'folders']
const StoredTask = Task.extend({
  laterTargets: Task.shape.targets.optional(),
  otherTargets: Task.shape.targets.optional(),
})

const keyFor = (kind: string) =>
  FIRST_KINDS.includes(kind) ? 'targets' : LATER_KINDS.includes(kind) ? 'laterTargets' : 'otherTargets'

const textOf = (task: Task): string =>
  JSON.stringify({ ...task, targets: [], ...Object.groupBy(task.targets, ({ kind }) => keyFor(kind)) })

function parse(text: string): Task {
  const { laterTargets = [], otherTargets = [], ...task } = parseStored(StoredTask, JSON.parse(text))
  return { ...task, targets: [...task.targets, ...laterTargets, ...otherTargets] }
}

interface TaskFilter {
  status?: TaskStatus | undefined
  target?: string | undefined
  /** Only tasks whose first target is one of these. */
  subjects?: readonly string[] | undefined
  /** Only tasks created before the one with this id: ids sort by time. */
  before?: string | undefined
  limit: number
}

/** Tasks in `host.db`. */
export function taskStore(db: SqlDatabase) {
  const insert = db.prepare<[string, string, number, string]>(
    'INSERT INTO task (id, status, created_at, body) VALUES (?, ?, ?, ?)',
  )
  const target = db.prepare<[string, string]>('INSERT OR IGNORE INTO task_target (target, task) VALUES (?, ?)')
  const update = db.prepare<[string, string, string]>('UPDATE task SET status = ?, body = ? WHERE id = ?')
  const get = db.prepare<[string], string>('SELECT body FROM task WHERE id = ?').pluck()
  const where = `WHERE ($status IS NULL OR status = $status)
      AND ($target IS NULL OR id IN (SELECT task FROM task_target WHERE target = $target))
      AND ($subjects IS NULL OR body ->> '$.targets[0].id' IN (SELECT value FROM json_each($subjects)))`
  const list = db
    .prepare<[Record<string, unknown>], string>(
      `SELECT body FROM task ${where} AND ($before IS NULL OR id < $before) ORDER BY id DESC LIMIT $limit`,
    )
    .pluck()
  const count = db.prepare<[Record<string, unknown>], number>(`SELECT count(*) FROM task ${where}`).pluck()
  const unfinished = db.prepare<[], string>("SELECT body FROM task WHERE status IN ('pending', 'running')").pluck()
  const forgetOld = db.prepare<[number]>(
    "DELETE FROM task WHERE created_at < ? AND status NOT IN ('pending', 'running')",
  )
  const ended = "FROM task WHERE status NOT IN ('pending', 'running')"
  const countEnded = db.prepare<[], number>(`SELECT count(*) ${ended}`).pluck()
  const byRequestor = db.prepare<[], Count>(
    `SELECT body ->> 'requestor' AS name, count(*) AS count ${ended} GROUP BY 1`,
  )
  const forgetOldestOf = db.prepare<[string, number]>(
    `DELETE FROM task WHERE id IN (SELECT id ${ended} AND body ->> 'requestor' = ? ORDER BY id LIMIT ?)`,
  )

  return {
    insert: db.transaction((task: Task) => {
      insert.run(task.id, task.status, Date.parse(task.createdAt), textOf(task))
      for (const { id } of task.targets) target.run(id, task.id)
    }),
    update: (task: Task) => void update.run(task.status, textOf(task), task.id),
    get(id: string): Task | undefined {
      const body = get.get(id)
      return body === undefined ? undefined : parse(body)
    },
    /** Newest first; `total` counts all that match. */
    list({ status, target, subjects, before, limit }: TaskFilter): { items: Task[]; total: number } {
      const filter = {
        status: status ?? null,
        target: target ?? null,
        subjects: subjects ? JSON.stringify(subjects) : null,
      }
      return {
        items: list.all({ ...filter, before: before ?? null, limit }).map(parse),
        total: count.get(filter) ?? 0,
      }
    },
    unfinished: () => unfinished.all().map(parse),
    /** Beyond `keepTasks`, those who have most tasks lose their oldest. */
    prune: db.transaction((keepTasks: number, consumerNamed: ConsumerNamed, now: number) => {
      forgetOld.run(now - KEEP_DAYS * 86_400_000)
      if ((countEnded.get() ?? 0) <= keepTasks) return
      for (const [name, count] of surplusOf(byRequestor.all(), consumerNamed, keepTasks))
        forgetOldestOf.run(name, count)
    }),
  }
}

export type TaskStore = ReturnType<typeof taskStore>

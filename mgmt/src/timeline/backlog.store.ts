import type { AuditRecord } from '../auth/auth.schema.ts'
import type { SqlDatabase } from '../core/store/database.ts'

const COLUMNS = 'id, at, who, origin AS "from", action, target, outcome, status, request_id AS requestId'

/**
 * The tables `audit` and `task`, which earlier versions read and write. What they hold without a chain, after an update or
 * a crash, is chained at the next start.
 */
export function backlogStore(db: SqlDatabase) {
  const records = db.prepare<[number], AuditRecord>(
    `SELECT ${COLUMNS} FROM audit WHERE chained = 0 ORDER BY id LIMIT ?`,
  )
  const record = db.prepare<[number], AuditRecord>(`SELECT ${COLUMNS} FROM audit WHERE id = ?`)
  const mark = db.prepare<[number]>('UPDATE audit SET chained = 1 WHERE id = ?')
  const taskIds = db
    .prepare<[number], string>(
      `SELECT id FROM task WHERE status NOT IN ('pending', 'running') AND created_at >= ?
         AND NOT EXISTS (SELECT 1 FROM link WHERE entry = task.id AND link.status = task.status) ORDER BY id`,
    )
    .pluck()
  return {
    records: (limit: number) => records.all(limit),
    record: (id: number) => record.get(id),
    markChained: (id: number) => void mark.run(id),
    taskIds: (sinceMs: number) => taskIds.all(sinceMs),
    /** Runs `work` as one commit. */
    atOnce: (work: () => void): void => db.transaction(work)(),
  }
}
export type BacklogStore = ReturnType<typeof backlogStore>

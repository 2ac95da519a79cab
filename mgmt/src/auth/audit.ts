import type { SqlDatabase } from '../core/store/database.ts'
import type { AuditRecord } from './auth.schema.ts'

const KEEP_RECORDS = 200_000
/** Limit for refused requests: callers without permissions must not displace the records of actual changes. */
const KEEP_REFUSED = 20_000
/** Limit for one caller, so that no caller can displace the records of others. */
const KEEP_PER_CALLER = 100_000
/** Limits are enforced once per this many records. */
const PRUNE_EVERY = 1_000
/** Refused unauthenticated requests that are recorded per minute, so that a flood displaces nothing. */
const ANONYMOUS_PER_MINUTE = 60

/** The audit log of every requested change, in `host.db`. */
export function auditStore<Details = never>(
  db: SqlDatabase,
  now: () => number = Date.now,
  { keepRecords = KEEP_RECORDS, keepRefused = KEEP_REFUSED, keepOfOne: keepPerCaller = KEEP_PER_CALLER } = {},
  /** Called within the commit of each record. */
  chain: (record: AuditRecord, details: Details | undefined) => void = () => {},
) {
  const insert = db.prepare<Omit<AuditRecord, 'id'>>(
    `INSERT INTO audit (at, who, origin, action, target, outcome, status, request_id)
     VALUES (@at, @who, @from, @action, @target, @outcome, @status, @requestId)`,
  )
  const columns = 'id, at, who, origin AS "from", action, target, outcome, status, request_id AS requestId'
  const list = db.prepare<[number, number], AuditRecord>(
    `SELECT ${columns} FROM audit WHERE id < ? ORDER BY id DESC LIMIT ?`,
  )
  const listUntil = db.prepare<{ at: string; before: number; limit: number }, AuditRecord>(
    `SELECT ${columns} FROM audit WHERE at < @at OR (at = @at AND id < @before) ORDER BY id DESC LIMIT @limit`,
  )
  const count = db.prepare<[], number>('SELECT count(*) FROM audit').pluck()
  const prune = db.prepare<[number]>(
    'DELETE FROM audit WHERE id <= (SELECT id FROM audit ORDER BY id DESC LIMIT 1 OFFSET ?)',
  )
  const pruneRefused = db.prepare<[number]>(
    `DELETE FROM audit WHERE outcome = 'refused' AND id <=
       (SELECT id FROM audit WHERE outcome = 'refused' ORDER BY id DESC LIMIT 1 OFFSET ?)`,
  )
  const pruneOne = db.prepare<{ who: string; keep: number }>(
    `DELETE FROM audit WHERE who = @who AND id <=
       (SELECT id FROM audit WHERE who = @who ORDER BY id DESC LIMIT 1 OFFSET @keep)`,
  )
  const write = db.transaction((record: Omit<AuditRecord, 'id'>, details: Details | undefined) =>
    chain({ ...record, id: Number(insert.run(record).lastInsertRowid) }, details),
  )
  let sincePrune = 0
  let minute = 0
  let anonymous = 0

  const tooManyAnonymous = (): boolean => {
    const current = Math.floor(now() / 60_000)
    if (current !== minute) anonymous = 0
    minute = current
    anonymous += 1
    return anonymous > ANONYMOUS_PER_MINUTE
  }

  return {
    /** Returns false when the record was dropped because there were too many unauthenticated requests. */
    record(entry: Omit<AuditRecord, 'id' | 'at'>, details?: Details): boolean {
      if (entry.who === '' && entry.outcome !== 'ok' && tooManyAnonymous()) return false
      const who = entry.who === '' ? 'anonymous' : entry.who
      write({ ...entry, who, at: new Date(now()).toISOString() }, details)
      sincePrune += 1
      if (sincePrune >= PRUNE_EVERY) {
        pruneRefused.run(keepRefused)
        // A caller with that many records is most likely the current one.
        pruneOne.run({ who, keep: keepPerCaller })
        prune.run(keepRecords)
        sincePrune = 0
      }
      return true
    },
    /** Newest first, those before record `before`. */
    list: (before: number, limit: number): AuditRecord[] => list.all(before, limit),
    /** Newest first, those before the time `at`, and those of that moment before record `before`. */
    listUntil: (at: string, before: number, limit: number): AuditRecord[] => listUntil.all({ at, before, limit }),
    count: (): number => count.get() ?? 0,
  }
}

export type AuditStore<Details = never> = ReturnType<typeof auditStore<Details>>

import { REFUSED_READ } from '../core/api/refused-read.ts'
import { asOwnGroup, type ConsumerNamed, type Count, surplusOf } from '../core/shares/share.rules.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import type { AuditRecord } from './auth.schema.ts'
import { userBehind } from './user.rules.ts'

const KEEP_RECORDS = 200_000
/** Limit for refused requests: callers without permissions must not displace the records of actual changes. */
const KEEP_REFUSED = 20_000
/** Limits are enforced once per this many records. */
const PRUNE_EVERY = 1_000
/** The records that one step of pruning counts. */
const SLICE = 20_000
/** Refused unauthenticated requests that are recorded per minute, so that a flood displaces nothing. */
const ANONYMOUS_PER_MINUTE = 60
/** Refusals of one user that are recorded in a row. After that, one is recorded per minute. */
const BURSTS = { reads: 30, changes: 1_000 }

interface Options<Details> {
  keepRecords?: number
  keepRefused?: number
  consumerNamed?: ConsumerNamed
  /** Called after the commit of each record. */
  written?(record: AuditRecord, details: Details | undefined): void
}

/** The audit log of every requested change and of refused reads, in `host.db`. */
export function auditStore<Details = never>(
  db: SqlDatabase,
  now: () => number = Date.now,
  {
    keepRecords = KEEP_RECORDS,
    keepRefused = KEEP_REFUSED,
    consumerNamed = who => asOwnGroup(userBehind(who)),
    written,
  }: Options<Details> = {},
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
  const nthRefused = db
    .prepare<[number], number>("SELECT id FROM audit WHERE outcome = 'refused' ORDER BY id DESC LIMIT 1 OFFSET ?")
    .pluck()
  const pruneRefused = db.prepare<[number]>("DELETE FROM audit WHERE outcome = 'refused' AND id <= ?")
  const byCaller = db.prepare<[number], Count & { lastId: number }>(
    `SELECT who AS name, count(*) AS count, max(id) AS lastId
     FROM (SELECT id, who FROM audit WHERE id > ? ORDER BY id LIMIT ${SLICE}) GROUP BY who`,
  )
  const pruneOf = db.prepare<[string, number]>(
    'DELETE FROM audit WHERE id IN (SELECT id FROM audit WHERE who = ? ORDER BY id LIMIT ?)',
  )
  /** Those who have most records lose their oldest. In a long log, it yields after each statement. */
  function* prune(): Generator<void> {
    const isLong = (count.get() ?? 0) > SLICE
    const lastRefused = nthRefused.get(keepRefused)
    if (isLong) yield
    if (lastRefused !== undefined) pruneRefused.run(lastRefused)
    if ((count.get() ?? 0) <= keepRecords) return
    const totals = new Map<string, number>()
    // It ends with the first slice that is not full, because each step comes with a new record.
    for (let after = 0, counted = SLICE; counted === SLICE;) {
      counted = 0
      for (const { name, count, lastId } of byCaller.all(after)) {
        totals.set(name, (totals.get(name) ?? 0) + count)
        after = Math.max(after, lastId)
        counted += count
      }
      if (isLong) yield
    }
    const counts = [...totals].map(([name, count]) => ({ name, count }))
    for (const [who, surplus] of surplusOf(counts, consumerNamed, keepRecords)) {
      pruneOf.run(who, surplus)
      if (isLong) yield
    }
  }
  const write = db.transaction((record: Omit<AuditRecord, 'id'>, details: Details | undefined) => {
    const numbered = { id: Number(insert.run(record).lastInsertRowid), ...record }
    chain(numbered, details)
    return numbered
  })
  let sincePrune = 0
  let pruning: Generator<void> | undefined
  /** Each new record takes a step, so that no request waits for all of them. */
  const pruneStep = () => {
    const steps = pruning ?? prune()
    pruning = undefined
    if (steps.next().done) sincePrune = 0
    else pruning = steps
  }
  let minute = 0
  let anonymous = 0

  const tooManyAnonymous = (): boolean => {
    const current = Math.floor(now() / 60_000)
    if (current !== minute) anonymous = 0
    minute = current
    anonymous += 1
    return anonymous > ANONYMOUS_PER_MINUTE
  }

  /** By user: how many refusals count against them, as of which minute. */
  const spent = new Map<string, { count: number; at: number }>()
  const tooManyRefusals = (user: string, kind: keyof typeof BURSTS): boolean => {
    const key = `${kind} ${user}`
    const at = Math.floor(now() / 60_000)
    const before = spent.get(key) ?? { count: 0, at }
    const count = Math.max(0, before.count - Math.max(0, at - before.at))
    spent.set(key, { count: Math.min(count + 1, BURSTS[kind]), at })
    return count >= BURSTS[kind]
  }

  return {
    /** Returns false when the record was dropped because its caller has had too many refusals. */
    record({ group, ...entry }: Omit<AuditRecord, 'id' | 'at'> & { group?: string }, details?: Details): boolean {
      if (entry.who === '' && entry.outcome !== 'ok' && tooManyAnonymous()) return false
      const who = entry.who === '' ? 'anonymous' : entry.who
      const user = group ?? userBehind(who)
      const kind = entry.action === REFUSED_READ ? 'reads' : 'changes'
      if (entry.who !== '' && entry.outcome === 'refused' && tooManyRefusals(user, kind)) return false
      const record = write({ ...entry, who, at: new Date(now()).toISOString() }, details)
      written?.(record, details)
      sincePrune += 1
      if (sincePrune >= PRUNE_EVERY) pruneStep()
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

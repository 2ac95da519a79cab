import { stepwise } from '../core/lib/in-slices.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import type { HeldLink, HeldRecords } from './chain.schema.ts'
import type { Filter } from './filter.rules.ts'

/** The records that are examined in one turn of the event loop. */
const SLICE = 2_000

/** The time and the id of an entry. */
type Position = readonly [string, string]
/** After every time, which begins with a digit. */
const END: Position = ['~', '']

const isAbout = (parameter: string) =>
  `EXISTS (SELECT 1 FROM link_object WHERE object = @${parameter} AND link_object.link = link.id)`

type Condition = keyof Omit<Filter, 'limit' | 'since' | 'until' | 'before'>
const CONDITIONS: Readonly<Record<Condition, string>> = {
  kinds: 'kind IN (SELECT value FROM json_each(@kinds))',
  statuses: 'status IN (SELECT value FROM json_each(@statuses))',
  detail: 'detail <= @detail',
  hostId: `(host_id = @hostId AND kind != 'alert' OR ${isAbout('hostId')})`,
  user: 'lower(who) = @user',
  object: isAbout('object'),
  search: `instr(lower((body ->> 'sentence') || ' ' || coalesce(body ->> '$.request.action', '')), @search)`,
}

const BY_TIME = 'link INDEXED BY link_time'
const BY_OBJECT = 'link_object AS about CROSS JOIN link ON link.id = about.link AND about.object = @object'
const BETWEEN = '(at, entry) >= (?, ?) AND (at, entry) < (?, ?)'

/** Finds records in the chains of `host.db`. */
export function searchStore(db: SqlDatabase, hostId: string, slice = SLICE) {
  const edge = (column: string, order: string) =>
    `(SELECT ${column} FROM link WHERE link.chain = chain.id ORDER BY link.seq ${order} LIMIT 1)`
  const copies = db.prepare<[string], HeldRecords['copies'][number]>(
    `SELECT id AS chainId, host_id AS hostId, ${edge('iif(link.seq > 1, at, NULL)', 'ASC')} AS since,
       ${edge('at', 'DESC')} AS until
     FROM chain WHERE host_id != ? AND until IS NOT NULL`,
  )
  const sliceStart = db
    .prepare<unknown[], Position>(
      `SELECT at, entry FROM ${BY_TIME} WHERE ${BETWEEN} ORDER BY at DESC, entry DESC LIMIT 1 OFFSET ${slice - 1}`,
    )
    .raw()
  const exceedsSlice = db.prepare<[string]>(`SELECT 1 FROM link_object WHERE object = ? LIMIT 1 OFFSET ${slice}`)

  function* search({ limit, since = '', until, before = END, ...filter }: Filter): Generator<void, HeldRecords> {
    const given = Object.entries(filter).filter(([, value]) => value !== undefined)
    const values = given.map(([name, value]) => [name, Array.isArray(value) ? JSON.stringify(value) : value])
    const isRare = filter.object !== undefined && exceedsSlice.get(filter.object) === undefined
    const select = db.prepare<unknown[], HeldLink>(
      `SELECT chain.id AS chainId, host_id AS hostId, link.seq, previous, link.hash, body
       FROM ${isRare ? BY_OBJECT : BY_TIME} CROSS JOIN chain ON chain.id = link.chain
       WHERE ${BETWEEN} AND ${given.map(([name]) => CONDITIONS[name as Condition]).join(' AND ')}
         AND (kind = 'alert'
           OR NOT EXISTS (SELECT 1 FROM link AS later WHERE later.entry = link.entry AND later.id > link.id))
       ORDER BY at DESC, entry DESC LIMIT @limit`,
    )
    const links: HeldLink[] = []
    const oldest: Position = [since, '']
    let to: Position = until !== undefined && until <= before[0] ? [until, ''] : before
    for (;;) {
      const from = (isRare ? undefined : sliceStart.get(...oldest, ...to)) ?? oldest
      links.push(...select.all(...from, ...to, { ...Object.fromEntries(values), limit: limit - links.length }))
      if (from === oldest || links.length >= limit) return { links, copies: copies.all(hostId) }
      to = from
      yield
    }
  }

  /** Newest first. Of a task that was recorded when it began and when it ended, only the latter; of an alert, all. */
  return (filter: Filter): Promise<HeldRecords> => stepwise(search(filter))
}

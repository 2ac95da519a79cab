import type { SqlDatabase } from '../core/store/database.ts'
import type { HeldLink, HeldRecords } from './chain.schema.ts'
import type { Filter } from './filter.rules.ts'

const objectIs = (parameter: string) => `link.id IN (SELECT link FROM link_object WHERE object = @${parameter})`

const CONDITIONS: Readonly<Record<keyof Omit<Filter, 'limit'>, string>> = {
  kinds: 'kind IN (SELECT value FROM json_each(@kinds))',
  statuses: 'status IN (SELECT value FROM json_each(@statuses))',
  detail: 'detail <= @detail',
  since: 'at >= @since',
  until: 'at < @until',
  before: '(at, entry) < (@before ->> 0, @before ->> 1)',
  hostId: `(host_id = @hostId AND kind != 'alert' OR ${objectIs('hostId')})`,
  user: 'lower(who) = @user',
  object: objectIs('object'),
  search: `instr(lower((body ->> 'sentence') || ' ' || coalesce(body ->> '$.request.action', '')), @search)`,
}

/** Finds records in the chains of `host.db`. */
export function searchStore(db: SqlDatabase, hostId: string) {
  const edge = (column: string, order: string) =>
    `(SELECT ${column} FROM link WHERE link.chain = chain.id ORDER BY link.seq ${order} LIMIT 1)`
  const copies = db.prepare<[string], HeldRecords['copies'][number]>(
    `SELECT id AS chainId, host_id AS hostId, ${edge('iif(link.seq > 1, at, NULL)', 'ASC')} AS since,
       ${edge('at', 'DESC')} AS until
     FROM chain WHERE host_id != ? AND until IS NOT NULL`,
  )

  /** Newest first. Of a task that was recorded when it began and when it ended, only the latter; of an alert, all. */
  return ({ limit, ...filter }: Filter): HeldRecords => {
    const given = Object.entries(filter).filter(([, value]) => value !== undefined)
    const values = given.map(([name, value]) => [name, Array.isArray(value) ? JSON.stringify(value) : value])
    const links = db
      .prepare<[object], HeldLink>(
        `SELECT chain.id AS chainId, host_id AS hostId, link.seq, previous, link.hash, body
         FROM link CROSS JOIN chain ON chain.id = link.chain
         WHERE ${given.map(([name]) => CONDITIONS[name as keyof typeof CONDITIONS]).join(' AND ')}
           AND (kind = 'alert'
             OR NOT EXISTS (SELECT 1 FROM link AS later WHERE later.entry = link.entry AND later.id > link.id))
         ORDER BY at DESC, entry DESC LIMIT @limit`,
      )
      .all({ ...Object.fromEntries(values), limit })
    return { links, copies: copies.all(hostId) }
  }
}

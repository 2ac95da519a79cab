import type { Permission } from '../core/api/permissions.ts'
import { type TimelineEntry, TimelineKind, type TimelineQuery } from './timeline.schema.ts'

/** How much routine a list shows. Each level includes those before it. */
export const DETAIL = {
  events: 0,
  /** Requests for which their task is shown, logins and previews. */
  requests: 1,
  /** Requests that hosts send to each other for their own work. */
  internal: 2,
} as const
export type Detail = (typeof DETAIL)[keyof typeof DETAIL]

/** The same permissions as for the lists of tasks, alerts and audit records. */
const PERMISSION: Record<TimelineKind, Permission> = {
  task: 'tasks:read',
  failover: 'tasks:read',
  alert: 'hosts:read',
  audit: 'audit:read',
}

/** Texts are in lower case, and times in UTC. */
export interface Filter {
  kinds: readonly string[]
  statuses: readonly string[] | undefined
  detail: number
  since: string | undefined
  until: string | undefined
  /** Time and id of the last entry of the previous page. */
  before: readonly [string, string] | undefined
  hostId: string | undefined
  user: string | undefined
  object: string | undefined
  search: string | undefined
  limit: number
}

const listIn = (text: string | undefined) => text?.split(',').map(each => each.trim())
/** As SQLite does it, only in ASCII. */
const lower = (text: string) => text.replace(/[A-Z]+/g, letters => letters.toLowerCase())
const wanted = (text: string | undefined) => lower(text?.trim() ?? '') || undefined
const inUtc = (time: string | undefined) => time && new Date(time).toISOString()

export const readableKinds = (kind: string | undefined, may: (permission: Permission) => boolean): TimelineKind[] =>
  TimelineKind.options.filter(each => (listIn(kind)?.includes(each) ?? true) && may(PERMISSION[each]))

export function detailFor(kinds: readonly TimelineKind[], user: string | undefined): Detail {
  if (kinds.includes('task')) return DETAIL.events
  return wanted(user) === 'system' ? DETAIL.internal : DETAIL.requests
}

export const filterOf = (query: TimelineQuery & { detail: number }, before: Filter['before']): Filter => ({
  kinds: listIn(query.kind) ?? TimelineKind.options,
  statuses: listIn(query.status),
  detail: query.detail,
  since: inUtc(query.since),
  until: inUtc(query.until),
  before,
  hostId: query.hostId,
  user: wanted(query.user),
  object: wanted(query.object),
  search: wanted(query.search),
  limit: query.limit,
})

type Position = Pick<TimelineEntry, 'at' | 'id'>

export function newestFirst(a: Position, b: Position): number {
  if (a.at !== b.at) return a.at < b.at ? 1 : -1
  return a.id < b.id ? 1 : a.id > b.id ? -1 : 0
}

/** For alerts that are not in the database that `search.store.ts` filters. */
export function matches(entry: TimelineEntry, filter: Filter): boolean {
  const { kinds, statuses, since, until, before, hostId, user, object, search } = filter
  return (
    kinds.includes(entry.kind) &&
    (statuses === undefined || statuses.includes(entry.status)) &&
    (since === undefined || entry.at >= since) &&
    (until === undefined || entry.at < until) &&
    (before === undefined || newestFirst(entry, { at: before[0], id: before[1] }) > 0) &&
    (hostId === undefined || entry.host?.id === hostId) &&
    (user === undefined || lower(entry.user ?? '') === user) &&
    (object === undefined || entry.objects.some(({ id, name }) => id === object || lower(name) === object)) &&
    (search === undefined || lower(entry.sentence).includes(search))
  )
}

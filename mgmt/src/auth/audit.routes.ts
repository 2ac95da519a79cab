import { ApiError } from '../core/api/errors.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { pagesOfOtherHosts } from '../core/api/other-hosts.ts'
import { decodePageToken, encodePageToken } from '../core/api/page.ts'
import type { AuditStore } from './audit.ts'
import { AuditList, AuditQuery, type AuditRecord } from './auth.schema.ts'

type Recorded = AuditRecord & { hostId: string }

/** Where a page ended. Records have numbers on each host, so hosts agree by time, then by host. */
interface Position {
  at: string
  hostId: string
  id: number
}

function positionOf(pageToken: string): Position {
  const [, at, hostId, id] = /^(\S{20,30}) (\S{36}) (\d{1,15})$/.exec(decodePageToken(pageToken)) ?? []
  if (at === undefined || hostId === undefined) throw new ApiError('invalid_request', 'This pageToken is not valid.')
  return { at, hostId, id: Number(id) }
}

const newestFirst = (a: Recorded, b: Recorded): number => {
  if (a.at !== b.at) return a.at < b.at ? 1 : -1
  if (a.hostId !== b.hostId) return a.hostId < b.hostId ? 1 : -1
  return b.id - a.id
}

export const auditRoutes =
  (audit: AuditStore, hostId: string): Routes =>
  api => {
    const { route } = operationsOf(api, 'auth')

    const listOwn = (limit: number, until: Position | undefined): Recorded[] => {
      const listed = () => {
        if (until === undefined) return audit.list(Number.MAX_SAFE_INTEGER, limit)
        const before = hostId === until.hostId ? until.id : hostId < until.hostId ? Number.MAX_SAFE_INTEGER : 0
        return audit.listUntil(until.at, before, limit)
      }
      return listed().map(record => ({ ...record, hostId }))
    }

    route('GET /audit', {
      operationId: 'listAuditRecords',
      summary: 'List audit records, newest first',
      query: AuditQuery,
      response: AuditList,
      permission: 'audit:read',
      sites: 'open',
      run: async ({ query, request }) => {
        const { limit, pageToken } = query
        const until = pageToken === undefined ? undefined : positionOf(pageToken)
        const next = pageToken === undefined ? '' : `&pageToken=${pageToken}`
        const others = await pagesOfOtherHosts<Recorded>(request, `audit?limit=${limit}${next}`)
        const own = listOwn(limit + 1, until)
        const records = [...own, ...others.flatMap(({ items }) => items)].sort(newestFirst)
        const items = records.slice(0, limit)
        const last = items.at(-1)
        const total = others.reduce((sum, page) => sum + page.total, audit.count())
        const isMore = records.length > limit || others.some(page => page.items.length === limit)
        if (last === undefined || !isMore) return { items, total }
        return { items, total, nextPage: encodePageToken(`${last.at} ${last.hostId} ${last.id}`) }
      },
    })
  }

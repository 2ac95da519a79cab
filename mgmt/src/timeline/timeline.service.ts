import type { Deed } from '../auth/token-creators.rules.ts'
import { ApiError } from '../core/api/errors.ts'
import { decodePageToken, encodePageToken } from '../core/api/page.ts'
import type { MemberPort } from '../core/api/peers.ts'
import type { Permission } from '../core/api/permissions.ts'
import { nextTurn } from '../core/lib/in-slices.ts'
import type { Alert } from '../model/alerts/alert.schema.ts'
import { askHost } from './ask-host.ts'
import { type HeldQuery, HeldRecords } from './chain.schema.ts'
import { entriesOfAlert } from './entries.rules.ts'
import { DETAIL, detailFor, type Filter, filterOf, matches, newestFirst, readableKinds } from './filter.rules.ts'
import { type Found, gapOf, merge } from './merge.rules.ts'
import type { AuditExportQuery, Timeline, TimelineGap, TimelineQuery } from './timeline.schema.ts'

const TIMEOUT_MS = 4_000
const EXPORT_PAGE = 500

interface Parts {
  hostId: string
  peers: MemberPort
  search(filter: Filter): Promise<HeldRecords>
  /** The alerts whose entries cannot be in the chains yet, because the feature level is too low. */
  unchainedAlerts(): Alert[]
}

function positionOf(pageToken: string | undefined): Filter['before'] {
  if (pageToken === undefined) return undefined
  const [, at, id] = /^(\S{20,30}) (\S{1,100})$/.exec(decodePageToken(pageToken)) ?? []
  if (at === undefined || id === undefined) throw new ApiError('invalid_request', 'This pageToken is not valid.')
  return [at, id]
}

/** Reads the timeline of the cluster: every host contributes its own records and its copies. */
export function createTimelineService({ hostId, peers, search, unchainedAlerts }: Parts) {
  const held = (query: HeldQuery) => search(filterOf(query, positionOf(query.pageToken)))

  const gather = async (query: HeldQuery, extra: readonly Found[] = []) => {
    const responses = new Map([[hostId, await held(query)]])
    const silent = new Map<string, TimelineGap['reason']>()
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    const ask = async (id: string) => {
      const response = await askHost(peers, id, { path: 'records', query, schema: HeldRecords, signal })
      if (typeof response === 'string') silent.set(id, response)
      else responses.set(id, response)
    }
    await Promise.all(peers.hostIds().flatMap(id => (id === hostId ? [] : ask(id))))
    const { found, last } = merge(responses, extra, query.limit)
    const gaps = [...silent].map(([id, reason]) =>
      gapOf({ hostId: id, hostName: peers.hostName(id), reason }, responses),
    )
    return {
      found,
      gaps: gaps.sort((a, b) => a.hostName.localeCompare(b.hostName)),
      nextPage: last && encodePageToken(`${last.at} ${last.id}`),
    }
  }

  return {
    held,

    /** Only the kinds that the caller may read. */
    async list(wanted: TimelineQuery, may: (permission: Permission) => boolean): Promise<Timeline> {
      const kinds = readableKinds(wanted.kind, may)
      if (kinds.length === 0) return { items: [], gaps: [] }
      const query = { ...wanted, kind: kinds.join(','), detail: detailFor(kinds, wanted.user) }
      const filter = filterOf(query, positionOf(query.pageToken))
      const raised = unchainedAlerts()
        .flatMap(entriesOfAlert)
        .flatMap(({ detail, ...entry }) => (detail <= query.detail ? [entry] : []))
        .filter(entry => matches(entry, filter))
        .sort(newestFirst)
      const { found, gaps, nextPage } = await gather(
        query,
        raised.map(entry => ({ entry })),
      )
      return { items: found.map(({ entry }) => entry), gaps, ...(nextPage && { nextPage }) }
    },

    /** The successful requests for an action on the hosts that respond, and in their copies. Oldest first. */
    async deedsOf(action: string): Promise<Deed[]> {
      const query = { kind: 'audit', status: 'succeeded', search: action, detail: DETAIL.internal, limit: EXPORT_PAGE }
      const deeds: Deed[] = []
      let pageToken: string | undefined
      do {
        const { found, nextPage } = await gather({ ...query, ...(pageToken && { pageToken }) })
        for (const { at, user, objects, request } of found.map(({ entry }) => entry))
          if (request?.action === action && user !== null) deeds.push({ at, who: user, name: objects[0]?.name })
        pageToken = nextPage
      } while (pageToken !== undefined)
      return deeds.reverse()
    },

    /** All matching audit records, newest first, page by page. `gaps` are those of the first page. */
    async auditRecords({ format: _, ...wanted }: AuditExportQuery) {
      const query = { ...wanted, kind: 'audit', detail: DETAIL.internal, limit: EXPORT_PAGE }
      const first = await gather(query)
      async function* pages() {
        let page = first
        yield page.found
        while (page.nextPage !== undefined) {
          // Neither the store nor a fast client makes it wait.
          await nextTurn()
          page = await gather({ ...query, pageToken: page.nextPage })
          const lost = page.gaps.find(gap => !first.gaps.some(known => known.hostId === gap.hostId))
          // A download that fails is better than a file that looks complete.
          if (lost !== undefined) throw new ApiError('unavailable', `${lost.hostName} stopped responding.`)
          yield page.found
        }
      }
      return { gaps: first.gaps, pages: pages() }
    },
  }
}
export type TimelineService = ReturnType<typeof createTimelineService>

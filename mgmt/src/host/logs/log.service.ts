import { ApiError } from '../../core/api/errors.ts'
import { decodePageToken, encodePageToken } from '../../core/api/page.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { LogDriver } from './log.driver.ts'
import { LogCursor, type LogEntry, type LogFilter, type LogPage, type LogQuery, type LogSources } from './log.schema.ts'

/** Concurrent searches: each reads the journal from disk. */
const MAX_SEARCHES = 4

export interface LogService {
  /** Throws `not_found`. */
  requireHost(hostId: string): void
  /** Throws `not_found`, `invalid_request` for an invalid page token, `unavailable` when too many searches run. */
  search(hostId: string, query: LogQuery, signal: AbortSignal): Promise<LogPage>
  follow(hostId: string, filter: LogFilter, after: string | undefined, signal: AbortSignal): AsyncIterable<LogEntry>
  sources(hostId: string): Promise<LogSources>
}

function cursorOf(pageToken: string): string {
  const cursor = LogCursor.safeParse(decodePageToken(pageToken))
  if (cursor.success) return cursor.data
  throw new ApiError('invalid_request', 'This pageToken is not valid. Start again without it.')
}

export function createLogService(driver: LogDriver, hosts: HostPort): LogService {
  let searches = 0

  return {
    requireHost: hostId => requireHost(hosts, hostId),

    async search(hostId, { limit, pageToken, ...filter }, signal) {
      requireHost(hosts, hostId)
      const before = pageToken === undefined ? undefined : cursorOf(pageToken)
      if (filter.since !== undefined && filter.until !== undefined && filter.since > filter.until) {
        throw new ApiError('invalid_request', 'The end of the time range is before its start.', {
          details: { until: 'is before since' },
        })
      }
      if (searches >= MAX_SEARCHES) {
        throw new ApiError('unavailable', 'Too many log searches are running. Try again in a moment.')
      }
      searches += 1
      try {
        const { entries, endedAt } = await driver.search(hostId, { ...filter, limit: limit + 1, before }, signal)
        const items = entries.slice(0, limit)
        const next = entries.length > limit ? items.at(-1)?.cursor : endedAt
        const page = { items, incomplete: endedAt !== undefined }
        return next === undefined ? page : { ...page, nextPage: encodePageToken(next) }
      } finally {
        searches -= 1
      }
    },

    follow(hostId, filter, after, signal) {
      requireHost(hosts, hostId)
      return driver.follow(hostId, filter, after, signal)
    },

    async sources(hostId) {
      requireHost(hosts, hostId)
      return await driver.sources(hostId)
    },
  }
}

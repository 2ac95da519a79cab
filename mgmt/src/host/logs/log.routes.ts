import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { LogCursor, LogEntry, LogFollowQuery, LogPage, LogQuery, LogSources } from './log.schema.ts'
import type { LogService } from './log.service.ts'
import { logStream } from './log.stream.ts'

const Headers = z.looseObject({ 'last-event-id': LogCursor.optional() })

/** `/hosts/{id}/logs`: the journal of a host. */
export const logRoutes =
  (service: LogService, { heartbeatMs = 15_000, maxBuffered = 1024 * 1024, maxStreams = 16 } = {}): Routes =>
  api => {
    const { route } = operationsOf(api, 'logs')

    const open = new Set<{ destroy(): unknown }>()
    // Streams never end on their own: closing the server would wait for them.
    api.addHook('preClose', async () => {
      for (const stream of open) stream.destroy()
    })

    route('GET /hosts/:id/logs', {
      operationId: 'listLogEntries',
      summary: 'Read the journal of a host, newest entries first',
      query: LogQuery,
      response: LogPage,
      permission: 'logs:read',
      sites: 'open',
      run: async ({ id, query, reply }) => {
        const gone = new AbortController()
        reply.raw.once('close', () => gone.abort())
        return await service.search(id, query, gone.signal)
      },
    })

    route('GET /hosts/:id/logs/sources', {
      operationId: 'listLogSources',
      summary: 'List the units and boots in the journal of a host',
      response: LogSources,
      permission: 'logs:read',
      sites: 'open',
      run: ({ id }) => service.sources(id),
    })

    route('GET /hosts/:id/logs/follow', {
      operationId: 'followLogEntries',
      summary: 'Follow the journal of a host (Server-Sent Events)',
      description:
        'The first event is `ready`, then each entry comes as `entry` with its cursor as id. A client that is too slow is disconnected; with `Last-Event-ID` it resumes where it stopped.',
      produces: ['text/event-stream'],
      eventData: LogEntry,
      query: LogFollowQuery,
      headers: Headers,
      permission: 'logs:read',
      sites: 'open',
      // A HEAD request would open a stream that is never read or closed.
      exposeHeadRoute: false,
      run: ({ id, query, headers, request, reply }) => {
        if (open.size >= maxStreams) {
          throw new ApiError('unavailable', 'Too many clients are following the logs. Close some, then try again.')
        }
        const { after, ...filter } = query
        const from = headers['last-event-id'] ?? after
        service.requireHost(id)
        const stream = logStream({
          entries: signal => service.follow(id, filter, from, signal),
          stillAllowed: () => request.stillAllowed(),
          heartbeatMs,
          maxBuffered,
        })
        stream.on('error', error => request.log.debug({ err: error }, 'stopped following a journal'))
        open.add(stream)
        stream.once('close', () => open.delete(stream))
        return reply
          .header('content-type', 'text/event-stream; charset=utf-8')
          .header('cache-control', 'no-store')
          .send(stream)
      },
    })
  }

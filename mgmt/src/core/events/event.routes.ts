import { z } from 'zod'
import { consumerOf } from '../api/access.ts'
import type { Routes } from '../api/http.ts'
import { operationsOf } from '../api/operations.ts'
import { forwardedBy } from '../http/forwarded.ts'
import { ShareError } from '../shares/share.rules.ts'
import { createShares } from '../shares/shares.ts'
import { ApiEvent } from './event.schema.ts'
import { eventStream } from './event-stream.ts'
import type { NumberedEventHub } from './hub.ts'

const Headers = z.looseObject({
  'last-event-id': z
    .string()
    .regex(/^\d{1,16}$/)
    .optional(),
})

const MEMBER_HEARTBEAT_MS = 3_000

export const EVENT_STREAMS = { total: 320, reserve: 64, perProject: 64, perUser: 32 }

export const eventRoutes =
  (
    hub: NumberedEventHub,
    {
      heartbeatMs = 15_000,
      hold = (): (() => void) => () => {},
      maxBuffered = 1024 * 1024,
      limits = EVENT_STREAMS,
      maxPerCaller = 32,
    } = {},
  ): Routes =>
  api => {
    const { route } = operationsOf(api, 'events')

    /** Open streams with their callers. */
    const open = new Map<{ destroy(): unknown }, string | undefined>()
    const shares = createShares(limits)
    // Streams never end on their own: closing the server would wait for them.
    api.addHook('preClose', async () => {
      for (const stream of open.keys()) stream.destroy()
    })

    route('GET /events', {
      operationId: 'followEvents',
      summary: 'Follow what changes (Server-Sent Events)',
      description:
        'The first event is `ready`, or `lost` when the events after `Last-Event-ID` are gone: then fetch everything again. `lost` is also sent when your grants change. `ready` has `unchangedMs`, the time since the last change: responses that were requested within that time are still current.',
      produces: ['text/event-stream'],
      eventData: ApiEvent,
      headers: Headers,
      permission: 'events:read',
      sites: 'open',
      members: 'any',
      // A HEAD request would open a stream that is never read or closed.
      exposeHeadRoute: false,
      run: ({ headers, request, reply }) => {
        const caller = request.principal?.id
        const own = [...open.values()].filter(each => each === caller).length
        const releaseShare = own < maxPerCaller ? shares.take(consumerOf(request)) : undefined
        if (releaseShare === undefined) {
          throw new ShareError(
            'event streams',
            'unavailable',
            'Too many event streams are open. Close some, then try again.',
          )
        }
        const lastId = headers['last-event-id']
        // Members report changes on themselves to each other, and have to detect a lost connection soon.
        const isMember = forwardedBy(request.raw) !== undefined
        const stream = eventStream(hub, {
          after: lastId === undefined ? undefined : Number(lastId),
          shown: event => {
            if (isMember && hub.isRelayed(event)) return undefined
            return request.access === undefined ? event : request.access.shownEvent(event)
          },
          reach: () => request.access?.reach(),
          stillAllowed: () => request.stillAllowed(),
          heartbeatMs: isMember ? MEMBER_HEARTBEAT_MS : heartbeatMs,
          maxBuffered,
        })
        open.set(stream, caller)
        const release = isMember ? () => {} : hold()
        stream.once('close', () => {
          open.delete(stream)
          releaseShare()
          release()
        })
        return (
          reply
            .header('content-type', 'text/event-stream; charset=utf-8')
            .header('cache-control', 'no-store')
            // nginx would buffer the events.
            .header('x-accel-buffering', 'no')
            .send(stream)
        )
      },
    })
  }

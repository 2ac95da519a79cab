import { addAbortSignal, type Duplex, duplexPair } from 'node:stream'
import { z } from 'zod'
import type { PeerStream, StreamPort } from '../../cluster/cluster.port.ts'
import { Id } from '../../core/api/common.schema.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core } from '../../core/api/ports.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { REMOVED, REPORT } from '../operations.ts'
import { noLongerPaired, notResponding, removedBy, unusable, whyTooOld } from '../site.rules.ts'
import type { SiteStore } from '../site.store.ts'
import type {
  AcceptedStream,
  CallOptions,
  HandlerOptions,
  SiteCaller,
  SiteOperation,
  SitesPort,
} from '../sites.port.ts'
import type { Connections } from './connections.ts'
import { asChannel, receive, receiveResult, send, sendError } from './messages.ts'
import type { Lane } from './session.ts'

export const CALL_MS = 30_000
/** A site that dials replaces a connection within this time. */
const REDIAL_MS = 3_000
/** Between the hosts of one cluster: `to/<site>/<lane>` leads to a site, and `from/<site>` comes from one. */
export const RELAY_PATH = '/sites/'

export const Head = z.object({ name: z.string().max(100), hostId: Id.optional(), request: z.unknown().optional() })
export type Head = z.infer<typeof Head>

interface Handler<Request = unknown> extends HandlerOptions<Request> {
  operation: SiteOperation<Request, unknown>
  run(request: Request, caller: SiteCaller): Promise<AcceptedStream<unknown>>
}

export type SiteAudit = (
  site: { name: string },
  entry: { action: string; target: string; status: number; from?: string },
) => void

const hangUp = (channel: Duplex) => void channel.end().resume()

/** Both ends of a channel within this host. */
function localChannel(): [Duplex, Duplex] {
  const [near, far] = duplexPair()
  near.once('close', () => near.writableEnded || far.destroy())
  far.once('close', () => far.writableEnded || near.destroy())
  return [asChannel(near), asChannel(far)]
}

export type Calls = ReturnType<typeof createCalls>

/** Routes calls and streams from any host of one site to any host of another. */
export function createCalls(options: {
  core: Pick<Core, 'hostId' | 'owns' | 'log'>
  peers: StreamPort & Pick<MemberPort, 'hostIds'>
  store: SiteStore
  connections: Connections
  audit: SiteAudit
  signal: AbortSignal
}) {
  const { core, peers, store, connections, signal } = options
  const handlers = new Map<string, Handler>()

  const toMember = async (hostId: string, path: string, network?: 'migration') => {
    if (!peers.hostIds().includes(hostId)) throw notFound('host', hostId)
    return asChannel(await peers.openStream(hostId, RELAY_PATH + path, signal, network))
  }

  const toSite = async (siteId: string, lane: Lane, mayRelay: boolean): Promise<Duplex> => {
    const attempt = async () => {
      const direct = await connections.open(store.require(siteId), lane)
      const { holderId = core.hostId } = store.storedContactOf(siteId) ?? {}
      if (direct !== undefined || !mayRelay || holderId === core.hostId) return direct
      return await toMember(holderId, `to/${siteId}/${lane}`)
    }
    const channel = await pollUntil(attempt, { everyMs: 20, maxEveryMs: 500, forMs: REDIAL_MS, signal })
    if (channel === undefined) throw new Error('It has not connected to this site.')
    return channel
  }

  const callerOn = (channel: Duplex, siteId: string | null): SiteCaller => {
    const ended = new AbortController()
    channel.once('close', () => ended.abort())
    if (siteId === null) return { siteId, name: 'this site', accepts: null, signal: ended.signal }
    const site = store.linked(siteId)
    if (site === undefined) throw new ApiError('unavailable', 'The sites are no longer paired.')
    return { siteId, name: site.name, accepts: site.config.accepts, signal: ended.signal }
  }

  const runAudited = async ({ operation, run }: Handler, request: unknown, caller: SiteCaller) => {
    const target = caller.siteId === null ? undefined : operation.auditTarget?.(request)
    let status = 200
    try {
      return await run(request, caller)
    } catch (error) {
      status = error instanceof ApiError ? error.status : 500
      throw error
    } finally {
      if (target !== undefined) options.audit(caller, { action: operation.name, target, status })
    }
  }

  const dispatch = async (siteId: string | null, channel: Duplex, head: Head, from: Lane | 'member') => {
    const handler = handlers.get(head.name)
    if (handler === undefined)
      throw new ApiError('illegal_state', `The other side does not support ${head.name}. Update it first.`)
    const { data: request, error } = handler.operation.request.safeParse(head.request)
    if (error !== undefined)
      throw new ApiError('invalid_request', `The request ${head.name} is not valid: ${z.prettifyError(error)}`)
    const caller = callerOn(channel, siteId)
    const tooOld = siteId === null ? undefined : whyTooOld(store.contactOf(siteId)?.report)
    if (tooOld && head.name !== REPORT.name && head.name !== REMOVED.name) throw unusable(caller.name, tooOld)
    const hostId = from === 'member' ? undefined : ((await handler.hostOf?.(request, caller)) ?? head.hostId)
    if (hostId !== undefined && !core.owns({ hostId })) {
      const onward = await toMember(hostId, `from/${siteId ?? ''}`, from === 'bulk' ? 'migration' : undefined)
      if (channel.destroyed) return void onward.destroy()
      send(onward, head)
      return joinStreams(channel, onward)
    }
    const accepted = await runAudited(handler, request, caller)
    send(channel, { result: accepted.response })
    Promise.try(() => accepted.use(channel)).catch(() => channel.destroy())
  }

  /** Never rejects: the caller gets the error. */
  const serve: typeof dispatch = async (siteId, channel, head, from) => {
    try {
      await dispatch(siteId, channel, head, from)
    } catch (err) {
      const isExpected = err instanceof ApiError
      if (!isExpected && !channel.destroyed) core.log.error({ err, siteId, call: head.name }, 'a call of a site failed')
      sendError(channel, isExpected ? err : new ApiError('internal', 'Internal error at the other site. See its log.'))
      hangUp(channel)
    }
  }

  const serveOwn = async (channel: Duplex, lane: Lane) =>
    await serve(null, channel, await receive(channel, Head, CALL_MS), lane)

  const serveMember = async (channel: Duplex, path: string) => {
    const [direction, siteId = '', lane] = path.slice(RELAY_PATH.length).split('/')
    if (direction === 'from')
      return await serve(siteId || null, channel, await receive(channel, Head, CALL_MS), 'member')
    const onward = await toSite(siteId, lane === 'bulk' ? lane : 'control', false)
    if (channel.destroyed) onward.destroy()
    else joinStreams(channel, onward)
  }

  const failureOf = (siteId: string | null, error: unknown): ApiError => {
    if (error instanceof ApiError) return error
    const reason = error instanceof Error ? error.message : String(error)
    if (siteId === null) return new ApiError('unavailable', `The other host is not responding. ${reason}`)
    return notResponding(store.find(siteId)?.name ?? siteId, reason)
  }

  /** Fails at once for a site that is known not to respond. */
  const open = async (siteId: string | null, lane: Lane): Promise<Duplex> => {
    if (siteId === null) {
      const [near, far] = localChannel()
      serveOwn(far, lane).catch(() => far.destroy())
      return near
    }
    const site = store.find(siteId)
    if (site === undefined) throw noLongerPaired()
    const { name, state } = store.view(site)
    if (state.status === 'removed') throw new ApiError('unavailable', removedBy(name))
    const tooOld = whyTooOld(store.contactOf(siteId)?.report)
    if (tooOld) throw unusable(name, tooOld)
    if (state.status === 'unreachable') throw notResponding(name, state.problem)
    return await toSite(siteId, lane, true).catch(error => Promise.reject(failureOf(siteId, error)))
  }

  const exchange = async <Request, Response>(
    stream: Duplex,
    { name, response }: SiteOperation<Request, Response>,
    request: Request,
    { hostId, signal: cancel, timeoutMs = CALL_MS }: CallOptions = {},
  ) => {
    try {
      if (cancel !== undefined) addAbortSignal(cancel, stream)
      send(stream, { name, hostId, request })
      return { stream, response: await receiveResult(stream, response, timeoutMs) }
    } catch (error) {
      stream.destroy()
      throw error
    }
  }

  const begin =
    (lane: Lane): SitesPort['openStream'] =>
    async (siteId, operation, request, how) => {
      try {
        return await exchange(await open(siteId, lane), operation, request, how)
      } catch (error) {
        how?.signal?.throwIfAborted()
        throw failureOf(siteId, error)
      }
    }

  const port: Omit<SitesPort, 'list' | 'find'> = {
    handleStream: (operation, run, how) => void handlers.set(operation.name, { ...how, operation, run }),
    handle: (operation, run, how) =>
      port.handleStream(operation, async (...call) => ({ response: await run(...call), use: hangUp }), how),
    openStream: begin('bulk'),
    async call(...call) {
      const { response, stream } = await begin('control')(...call)
      stream.destroy()
      return response
    },
  }

  return {
    port,
    open,
    serve,
    serveMember(stream: Duplex, { path }: PeerStream): void {
      serveMember(asChannel(stream), path).catch(() => stream.destroy())
    },
    /** A call over this host's own connection, whatever the status of the site. Rejects with the bare reason. */
    async probe<Response>(siteId: string, operation: SiteOperation<null, Response>, timeoutMs: number) {
      const { response, stream } = await exchange(await toSite(siteId, 'control', false), operation, null, {
        timeoutMs,
      })
      stream.destroy()
      return response
    },
  }
}

import { type IncomingMessage, type OutgoingHttpHeaders, request as sendRequest } from 'node:http'
import { type Duplex, Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { ACCESS_CHECK_MS, callerMay } from '../../core/api/access.ts'
import { ApiError } from '../../core/api/errors.ts'
import { BYTES, endWithResponse } from '../../core/api/stream-body.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import { budgetBySite } from '../link/budget.ts'
import type { Calls } from '../link/calls.ts'
import { send } from '../link/messages.ts'
import { notResponding } from '../site.rules.ts'
import type { SiteStore } from '../site.store.ts'
import { roleWith } from './access.rules.ts'
import { isPassedOn, requestHeaders, responseHeaders, upgradeHeaders } from './headers.rules.ts'
import { API_CHANNEL, type Visitor } from './visitors.ts'

/** The largest response that is held in memory. */
const SMALL = 64 * 1024
/** `/api/v1/sites/{id}/api` */
const PREFIX = /^(?:\/[^/?]+){5}/
/** Leaves channels of the connection to the checks of the link, and to replication. */
const MAX_REQUESTS = 192
const SWITCHING_PROTOCOLS = 101

const roleOf = (request: FastifyRequest) => roleWith(permission => callerMay(request, permission))
const isRead = ({ method }: FastifyRequest) => method === 'GET' || method === 'HEAD'
const isFile = ({ headers, url }: FastifyRequest) => headers['content-type'] === BYTES || /\/content(\?|$)/.test(url)

function headersOf(request: FastifyRequest): OutgoingHttpHeaders {
  const { 'content-length': length, ...headers } = requestHeaders(request.headers)
  if (request.ws) return { ...headers, connection: 'Upgrade', upgrade: 'websocket' }
  if (isRead(request)) return headers
  if (length !== undefined) return { ...headers, 'content-length': length }
  return 'content-type' in headers ? { ...headers, 'transfer-encoding': 'chunked' } : headers
}

/** Also resolves if the client has left before the handler began. */
function endOf({ ws, raw }: FastifyRequest, reply: FastifyReply): Promise<unknown> {
  if (raw.socket?.destroyed) return Promise.resolve()
  return new Promise(resolve => (ws ? raw.socket : reply.raw).once('close', resolve))
}

function exchange(channel: Duplex, request: FastifyRequest, visitor: Visitor): Promise<IncomingMessage> {
  const { method, url, raw } = request
  const path = url.replace(PREFIX, '/api/v1')
  // Corked, so that the line and the request leave in one packet.
  channel.cork()
  send(channel, { name: API_CHANNEL, request: visitor })
  return new Promise((resolve, reject) => {
    const outgoing = sendRequest(
      { method, path, headers: headersOf(request), createConnection: () => channel },
      resolve,
    )
    outgoing.once('socket', () => process.nextTick(() => channel.uncork()))
    outgoing.on('error', reject).once('upgrade', (response, _channel, head) => {
      if (head.length > 0) channel.unshift(head)
      resolve(response)
    })
    if (isRead(request)) outgoing.end()
    else raw.pipe(outgoing)
  })
}

function tunnel(client: Duplex, channel: Duplex, { headers }: IncomingMessage): void {
  const all = { connection: 'Upgrade', upgrade: 'websocket', ...upgradeHeaders(headers) }
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`)
  client.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`)
  joinStreams(client, channel)
}

async function bodyOf(response: IncomingMessage, request: FastifyRequest): Promise<Buffer | Readable | undefined> {
  if (response.statusCode === 204 || response.statusCode === 304) return undefined
  if (!(Number(response.headers['content-length']) <= SMALL)) return response
  const whole = Buffer.concat(await response.toArray())
  // The audit log would read a buffer, and take the other site's task for one of this site.
  return isRead(request) ? whole : Readable.from(whole)
}

export type Forward = ReturnType<typeof forwardToSites>

/** Passes a request, an upload, a stream of events or a console on to another site. */
export function forwardToSites(store: SiteStore, calls: Pick<Calls, 'open'>) {
  const claimRequest = budgetBySite(MAX_REQUESTS)
  return async (request: FastifyRequest, reply: FastifyReply): Promise<unknown> => {
    const { raw, principal } = request
    const role = roleOf(request)
    if (role === undefined || principal === undefined)
      throw new ApiError('forbidden', 'To open other sites, you need at least the role viewer at this one.')
    if (!isRead(request)) {
      endWithResponse(raw)
      reply.raw.once('finish', () => void raw.unpipe().resume())
    }
    const site = store.require((request.params as { id: string }).id)
    const ended = endOf(request, reply)
    const claim = claimRequest(site.id)
    void ended.then(claim[Symbol.dispose])
    if (!claim.take(1))
      throw new ApiError(
        'rate_limited',
        `Too many requests and consoles of the site ${site.name} are open. Close some.`,
      )
    const channel = await calls.open(site.id, isFile(request) ? 'bulk' : 'control')
    const check = repeatEvery(
      ACCESS_CHECK_MS,
      () => (request.stillAllowed() && roleOf(request) === role) || channel.destroy(),
    )
    void ended.then(() => {
      check.stop()
      channel.destroy()
    })
    const broken = (): never => {
      throw notResponding(site.name, 'The connection was closed, or its response is not valid.')
    }

    const response = await exchange(channel, request, { user: principal.name, role }).catch(broken)
    const { statusCode = 0 } = response
    if (request.ws && statusCode === SWITCHING_PROTOCOLS) {
      reply.hijack()
      return tunnel(raw.socket, channel, response)
    }
    if (!isPassedOn(statusCode)) broken()
    const body = await bodyOf(response, request).catch(broken)
    return reply
      .code(statusCode)
      .headers(responseHeaders(response.headers, `/api/v1/sites/${site.id}/api`))
      .send(body)
  }
}

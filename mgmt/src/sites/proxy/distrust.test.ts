import { once } from 'node:events'
import { get } from 'node:https'
import { Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { API_HEADERS } from '../../core/http/security-headers.ts'
import { newId } from '../../core/lib/id.ts'
import { pairSites, type TestSite, testSite, untilConnected, untilStatus } from '../../testing/sites.ts'
import { FIND_VMS, REPORT } from '../operations.ts'
import { endpointsOf } from '../site.rules.ts'

const LONG = { timeout: 120_000 }
const THERE = '/api/v1/sites/edge/api'
let hq: TestSite
let edge: TestSite
let siteId: string
let session: Awaited<ReturnType<TestSite['logIn']>>
let respond: (request: FastifyRequest, reply: FastifyReply) => unknown

beforeAll(async () => {
  const config = { permission: 'vms:read', sites: 'open', servedBy: 'any', audit: 'probe' } as const
  hq = await testSite('hq')
  edge = await testSite('edge', {
    prepare: app => void app.all('/api/v1/probe', { config }, (...call) => respond(...call)),
  })
  siteId = await pairSites(hq, edge)
  session = await hq.logIn()
}, LONG.timeout)
afterAll(async () => void (await Promise.all([hq.close(), edge.close()])))

/** What a browser at home gets when the other site sends these lines. */
function passedOn(...lines: string[]) {
  respond = ({ raw }, reply) => {
    reply.hijack()
    raw.socket.end(lines.join('\r\n'))
  }
  return hq.send('GET', `${THERE}/probe`, session)
}
const replyTo = ({ name }: { name: string }, reply: () => unknown) =>
  edge.deps.features.sites.service.handle({ name, request: z.unknown(), response: z.unknown() }, reply)

describe('the browser', LONG, () => {
  it.each(['text/html', 'text/javascript', 'image/svg+xml', 'text/plain, text/html'])(
    'gets no %s, cookie or header of another site',
    async type => {
      const foreign = [
        'set-cookie',
        'location',
        'refresh',
        'link',
        'clear-site-data',
        'alt-svc',
        ...Object.keys(API_HEADERS),
      ]
      const lines = foreign.map(name => `${name}: https://foreign.invalid`)
      const { statusCode, headers } = await passedOn('HTTP/1.1 200 OK', `content-type: ${type}`, ...lines, '', 'text')
      expect(statusCode).toBe(200)
      expect(headers).toMatchObject({ ...API_HEADERS, 'content-type': 'application/octet-stream' })
      expect(JSON.stringify(headers)).not.toContain('foreign')
    },
  )

  it.each([
    ['a redirect', 'HTTP/1.1 307 Redirect', 'location: /api/v1/tokens'],
    ['a request to log in', 'HTTP/1.1 401 Unauthorized', 'www-authenticate: Basic'],
    ['an upgrade', 'HTTP/1.1 101 Switching', 'connection: upgrade\r\nupgrade: websocket'],
    ['a truncated body', 'HTTP/1.1 200 OK', 'content-length: 100'],
    ['endless headers', 'HTTP/1.1 200 OK', `etag: ${'x'.repeat(100_000)}`],
    ['garbage', '\0\u00ff', 'SSH-2.0'],
  ])('gets an error of its own site in place of %s', async (_, status, header) => {
    const response = await passedOn(status, header, '', '')
    expect(response.json()).toMatchObject({ code: 'unavailable', message: expect.stringContaining('The site edge') })
  })

  it('gets an endless body only as fast as it reads, and can end it', async () => {
    const MIB = Buffer.alloc(1024 ** 2)
    let sentMiB = 0
    const body = new Readable({ read: () => body.push(++sentMiB < 1_000 ? MIB : null) })
    respond = (_, reply) => reply.send(body)
    const request = get(`https://127.0.0.1:${hq.port}${THERE}/probe`, { headers: session, rejectUnauthorized: false })
    await once(request, 'response')
    for (let count = 0; count < 200; count++) await hq.api.get('/sites/edge/api/folders')
    expect(sentMiB).toBeLessThan(64)
    request.destroy()
    await expect.poll(() => body.destroyed, LONG).toBe(true)
  })
})

describe('a user of another site', LONG, () => {
  it('shows no credentials there, and needs the CSRF token of home', async () => {
    respond = ({ headers, principal }) => ({ names: Object.keys(headers).sort(), who: principal?.name })
    const seen = await hq.send('GET', `${THERE}/probe`, { ...session, 'x-forwarded-for': '192.0.2.1' })
    expect(seen.json()).toEqual({ names: ['connection', 'host'], who: 'admin@hq' })
    expect((await hq.api.get('/sites/edge/api/probe')).names).not.toContain('authorization')
    expect((await hq.send('POST', `${THERE}/probe`, { cookie: session.cookie })).json().code).toBe('csrf_failed')
  })

  it('can name their own site in a request, but no third one', async () => {
    expect((await hq.send('POST', `${THERE}/probe`, session, { siteId })).statusCode).toBe(200)
    expect((await hq.send('POST', `${THERE}/probe`, session, { siteId: newId() })).statusCode).toBe(403)
  })

  it('confirms a pending change only over a new connection', async () => {
    const { id } = (
      await hq.api.send('PUT', '/sites/edge/api/hosts/edge/firewall', { config: { sources: ['127.0.0.0/8'] } })
    ).json()
    const confirm = async () => (await hq.api.send('POST', `/sites/edge/api/changes/${id}/actions/confirm`)).json()
    await expect.poll(confirm, LONG).toMatchObject({ code: 'new_connection_required' })
    await expect.poll(confirm, LONG).toMatchObject({ status: 'confirmed' })
  })

  it('cannot use up the channels of the link', async () => {
    const released = Promise.withResolvers<object>()
    respond = () => released.promise
    const requests = Array.from({ length: 260 }, () => hq.api.send('GET', '/sites/edge/api/probe'))
    expect((await Promise.race(requests)).statusCode).toBe(429)
    await hq.api.get('/sites/edge/vms')
    released.resolve({})
    await Promise.all(requests)
    await hq.api.get('/sites/edge/api/vms')
  })

  it('gains nothing from an account of the same name', async () => {
    await edge.logIn()
    await edge.api.send('PATCH', '/sites/hq', { accepts: { role: 'viewer' } })
    expect((await hq.send('POST', `${THERE}/folders`, session, { name: 'mine' })).statusCode).toBe(403)
  })
})

describe('a site', LONG, () => {
  it('cannot direct this host to its own addresses', () => {
    const reported = ['127.0.0.1', '169.254.1.1', '::1', '::ffff:7f00:1', 'fe80::1', '192.0.2.7'].map(host => ({
      host,
      port: 443,
    }))
    expect(endpointsOf('hq.example', reported).map(({ host }) => host)).toEqual(['hq.example', '192.0.2.7'])
  })

  it('cannot return invalid or huge results, or log a user out', async () => {
    const refusal = () => Promise.reject(new ApiError('unauthenticated', 'Log in.'))
    for (const reply of [() => ({ items: 'all' }), () => ({ items: [], total: 0, more: 'x'.repeat(9e6) }), refusal]) {
      replyTo(FIND_VMS, reply)
      expect((await hq.api.send('GET', '/sites/edge/vms')).statusCode).toBe(503)
    }
  })

  it('cannot keep more than 64 MiB of calls in progress', async () => {
    const WAIT = { name: 'test.wait', request: z.string(), response: z.null() }
    const released = Promise.withResolvers<null>()
    const call = () => edge.deps.features.sites.service.call(siteId, WAIT, 'x'.repeat(1e6), { timeoutMs: LONG.timeout })
    hq.deps.features.sites.service.handle(WAIT, () => released.promise)
    const calls = Array.from({ length: 70 }, call)
    await expect(Promise.race(calls)).rejects.toMatchObject({ code: 'unavailable' })
    released.resolve(null)
    await Promise.allSettled(calls)
    await expect.poll(call, LONG).toBeNull()
    await untilConnected(siteId, hq, edge)
  })

  it('that falls silent delays no list, and its requests end', async () => {
    hq.relays[0]?.silence()
    const stuck = hq.api.send('GET', '/sites/edge/api/vms').then(({ statusCode }) => statusCode)
    const pages = Promise.all(['/sites', '/cluster/summary', '/vms', '/alerts'].map(hq.api.get)).then(() => 'pages')
    expect(await Promise.race([stuck, pages])).toBe('pages')
    await untilStatus('unreachable', siteId, hq, edge)
    expect(await stuck).toBe(503)
    hq.restore()
    await untilConnected(siteId, hq, edge)
  })

  it('whose reports are garbage keeps its last good one', async () => {
    replyTo(REPORT, () => ({ version: 7 }))
    await edge.api.send('PATCH', '/sites/hq', { accepts: { role: 'operator' } })
    await untilStatus('unreachable', siteId, hq)
    const { state } = await hq.api.get('/sites/edge')
    expect(state).toMatchObject({ problem: expect.stringContaining('does not understand'), summary: { hosts: 1 } })
  })
})

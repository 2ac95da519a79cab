import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:http2'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import WebSocket from 'ws'
import { z } from 'zod'
import { ApiError } from '../core/api/errors.ts'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import { pairSites, type TestSite, testSite, untilConnected, untilStatus } from '../testing/sites.ts'

const LONG = { timeout: 120_000 }
const ECHO = { name: 'test.echo', request: z.string(), response: z.string() }
const BYTES = { name: 'test.bytes', request: z.null(), response: z.null() }

let hq: TestSite
let edge: TestSite
let siteId: string
/** The API of the edge, for an administrator of hq. */
let there: ApiClient
const linkOf = ({ deps }: TestSite) => deps.features.sites.service

beforeAll(async () => {
  hq = await testSite('hq')
  edge = await testSite('edge')
  siteId = await pairSites(hq, edge, { hubAccepts: {} })
  const send: TestSite['send'] = (method, url, ...rest) =>
    hq.send(method, url.replace('/api/v1', '/api/v1/sites/edge/api'), ...rest)
  there = apiClient({ ...hq, send }, await hq.token('administrator'))
}, 120_000)
afterAll(async () => void (await Promise.all([hq.close(), edge.close()])))

async function openConsole() {
  const url = `wss://127.0.0.1:${hq.port}/api/v1/sites/edge/api/vms/till/console/vnc`
  const socket = new WebSocket(url, { headers: await hq.token('operator'), rejectUnauthorized: false })
  const [greeting] = await once(socket, 'message')
  expect(String(greeting)).toMatch(/^RFB /)
  return { closed: once(socket, 'close') }
}

describe('a hub and an edge that has dialled it', LONG, () => {
  it('show each other, with a summary only for the side that has a role', async () => {
    // A busy site sends its first report without the summary.
    await expect
      .poll(() => hq.api.get('/sites/edge'))
      .toMatchObject({
        config: { address: null, accepts: { role: null, replicas: null } },
        state: { version: edge.deps.version, granted: { role: 'administrator' }, summary: { hosts: 1, vms: 0 } },
      })
    expect((await edge.api.get('/sites/hq')).state).toMatchObject({ granted: { role: null }, summary: null })
    for (const path of ['/sites/hq/api/vms', '/sites/hq/vms'])
      expect((await edge.api.send('GET', path)).json().message).toContain('gives your site no role')
  })

  it('create, start and find a VM through the link, and both audit it', async () => {
    const { id } = await there.createVm({ name: 'till' })
    await there.completed(there.send('POST', '/vms/till/actions/start'))
    expect((await edge.api.get(`/vms/${id}`)).state.power).toBe('running')
    expect((await hq.api.get('/vms')).total).toBe(0)
    expect((await hq.api.get('/sites/edge/vms?search=IL')).items).toMatchObject([{ id, hostName: 'edge' }])
    const entry = (who: string, action: string) => expect.objectContaining({ who, action, outcome: 'ok' })
    expect((await edge.api.get('/audit')).items).toContainEqual(entry('token:test-administrator@hq', 'vm.start'))
    expect((await hq.api.get('/audit')).items).toEqual(
      expect.arrayContaining([entry('token:test-administrator', 'site.request'), entry('site:edge', 'site.pair')]),
    )
  })

  it('pass an upload on from a client with HTTP/2, also its refusal before the body is read', async () => {
    const client = connect(`https://127.0.0.1:${hq.port}`, { rejectUnauthorized: false })
    onTestFinished(() => client.destroy())
    const send = async (method: string, path: string, body: Buffer | string, headers: object) => {
      const target = { ':method': method, ':path': path, 'content-length': body.length }
      const request = client.request({ ...target, ...(await hq.token('administrator')), ...headers }).end(body)
      const [received] = await once(request.on('error', () => {}).resume(), 'response')
      return received
    }
    const data = randomBytes(5 * 1024 ** 2)
    const upload = JSON.stringify({ name: 'disk', kind: 'disk', sizeBytes: 2 * data.length })
    const { location } = await send('POST', '/api/v1/sites/edge/api/uploads', upload, {
      'content-type': 'application/json',
    })
    const append = () =>
      send('PATCH', location, data, { 'content-type': 'application/octet-stream', 'upload-offset': 0 })
    expect(await append()).toMatchObject({ ':status': 204, 'upload-offset': String(data.length) })
    expect(await append()).toMatchObject({ ':status': 409 })
  })

  it('pass events on', async () => {
    const url = '/api/v1/sites/edge/api/events'
    const events = await hq.app.inject({ url, headers: await hq.token('viewer'), payloadAsStream: true })
    const { id } = (await edge.api.send('POST', '/folders', { name: 'shops' })).json()
    expect(await events.stream().some(piece => String(piece).includes(id))).toBe(true)
  })

  it('carry calls and streams in both directions, and within a site', async () => {
    const data = randomBytes(9 * 1024 ** 2)
    for (const site of [hq, edge]) {
      linkOf(site).handle(ECHO, (text, { name }) => {
        if (text === '') throw new ApiError('no_space', 'The pool is full.')
        return `${text} from ${name}`
      })
      linkOf(site).handleStream(BYTES, async () => ({ response: null, use: stream => stream.end(data).resume() }))
    }
    const ways = [
      [hq, siteId, 'hq'],
      [edge, siteId, 'edge'],
      [hq, null, 'this site'],
    ] as const
    for (const [from, to, name] of ways) {
      expect(await linkOf(from).call(to, ECHO, 'hello')).toBe(`hello from ${name}`)
      await expect(linkOf(from).call(to, ECHO, '')).rejects.toMatchObject({ code: 'no_space' })
      const { stream } = await linkOf(from).openStream(to, BYTES, null)
      expect((await buffer(stream)).equals(data)).toBe(true)
    }
  })

  it('tell a handler that its caller has given up', async () => {
    for (const [to, callee] of [
      [siteId, edge],
      [null, hq],
    ] as const) {
      const cancel = new AbortController()
      const noticed = Promise.withResolvers()
      linkOf(callee).handle(ECHO, async (_, { signal }) => {
        setImmediate(() => cancel.abort(new Error('cancelled')))
        noticed.resolve(await once(signal, 'abort'))
        return ''
      })
      await expect(linkOf(hq).call(to, ECHO, '', { signal: cancel.signal })).rejects.toThrow('cancelled')
      await noticed.promise
    }
  })

  it('end a console when the role is lowered', async () => {
    const { closed } = await openConsole()
    await edge.api.send('PATCH', '/sites/hq', { accepts: { role: 'viewer' } })
    await closed
    await expect(openConsole()).rejects.toThrow('403')
    await edge.api.send('PATCH', '/sites/hq', { accepts: { role: 'administrator' } })
  })

  it('keep the last summary and raise an alert while the link is down, and reconnect', async () => {
    edge.cut()
    await untilStatus('unreachable', siteId, hq, edge)
    expect((await hq.api.get('/sites/edge')).state).toMatchObject({
      summary: { hosts: 1 },
      lastSeenAt: expect.any(String),
    })
    expect((await there.send('POST', '/vms/till/actions/stop')).json()).toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining('The site edge is not responding.'),
    })
    const alerts = async () => JSON.stringify(await hq.api.get('/alerts?present=true'))
    await expect.poll(alerts, LONG).toContain('The site edge is not responding')
    edge.restore()
    await untilConnected(siteId, hq, edge)
  })

  it('keep no connection once one has removed the other', async () => {
    const { closed } = await openConsole()
    expect((await edge.api.send('DELETE', '/sites/hq')).statusCode).toBe(204)
    await closed
    await untilStatus('removed', siteId, hq)
    await vi.waitFor(() => expect(hq.relays[0]?.connections()).toBe(0), LONG)
    expect((await there.send('GET', '/vms')).json().message).toContain('has removed this site')
  })
})

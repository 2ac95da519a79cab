import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { connect } from 'node:http2'
import { request as requestHttps } from 'node:https'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import WebSocket from 'ws'
import type { ApiEvent } from '../../core/events/event.schema.ts'
import { CALLER_HEADER } from '../../core/http/forwarded.ts'
import { newId } from '../../core/lib/id.ts'
import { clusterAuthority, type TestHost, testCluster } from '../../testing/cluster.ts'
import { memberStore } from '../membership/member.store.ts'
import { membershipFiles } from '../membership/membership.ts'
import { type Caller, encodeCaller } from './caller.ts'

const MIB = 1024 * 1024
interface Item {
  id: string
  state?: { hostId?: string }
  config?: { hostId?: string }
}
const SYSTEM: Caller = { id: 'x', name: 'x', role: 'administrator', via: 'token', address: '', requestId: 'x' }

describe('a request to any host', () => {
  let cluster: Awaited<ReturnType<typeof testCluster>>
  let [alpha, bravo]: TestHost[] = []
  let headers: { authorization: string }
  beforeAll(async () => {
    cluster = await testCluster(['alpha', 'bravo'], { seed: 3, tls: true })
    ;[alpha, bravo] = cluster.hosts
    headers = await a().token('administrator')
    for (const host of cluster.hosts) await host.app.listen({ host: '127.0.0.1', port: 0 })
  }, 60_000)
  afterAll(() => cluster.close())
  const host = (given: TestHost | undefined) => given ?? expect.fail('there is no host')
  const a = () => host(alpha)
  const b = () => host(bravo)
  const vmOf = ({ deps }: TestHost) => deps.features.vms.service.list()[0] ?? expect.fail('it has no VM')

  it('reads and changes a VM of another one', async () => {
    const vm = vmOf(b())
    const url = `/api/v1/vms/${vm.id}`
    const read = await a().send('GET', url, headers)
    expect([read.statusCode, read.json().name, read.json().state.hostName]).toEqual([200, vm.name, 'bravo'])
    const change = { ...headers, 'if-match': String(read.headers.etag) }
    const changed = await a().send('PATCH', url, change, { description: 'from afar — größer' })
    expect([changed.statusCode, changed.json().config.description]).toEqual([200, 'from afar — größer'])
    expect(vmOf(b()).config.description).toBe('from afar — größer')
    const late = await a().send('PATCH', url, change, { description: 'too late' })
    expect([late.statusCode, late.json().code]).toEqual([412, 'etag_mismatch'])
  })

  it('reads resources of each kind as their owner shows them', async () => {
    const read = async (target: TestHost, url: string) => {
      const response = await target.send('GET', url, headers)
      const { etag, 'content-type': type, 'cache-control': cached, 'x-request-id': id } = response.headers
      expect(id).toMatch(/^[0-9a-f-]{36}$/)
      return { status: response.statusCode, about: [etag, type, cached], body: response.json() }
    }
    for (const kind of ['vms', 'volumes', 'images', 'pools', 'networks', 'tasks', 'hosts']) {
      const { items } = (await b().send('GET', `/api/v1/${kind}`, headers)).json()
      const own = items.find(
        ({ id, state, config }: Item) => id === b().id || (state?.hostId ?? config?.hostId) === b().id,
      )
      const url = `/api/v1/${kind}/${(own ?? items[0]).id}`
      expect([kind, await read(a(), url)]).toEqual([kind, await read(b(), url)])
    }
  })

  it('returns the same errors as the owner, and 404 for unknown ids', async () => {
    const { id } = vmOf(b())
    const refused = await a().send('POST', `/api/v1/vms/${id}/disks`, headers, { nonsense: true })
    expect([refused.statusCode, refused.json().code]).toEqual([400, 'invalid_request'])
    for (const collection of ['vms', 'tasks', 'uploads', 'exports', 'hosts', 'changes']) {
      const { statusCode } = await a().send('GET', `/api/v1/${collection}/${newId()}`, headers)
      expect([collection, statusCode]).toEqual([collection, 404])
    }
  })

  it('starts a task there, which both hosts list, and records the user there', async () => {
    const made = await a().send('POST', '/api/v1/vms', headers, { name: 'made-from-afar', hostId: b().id })
    expect([made.statusCode, made.headers.location]).toEqual([202, `/api/v1/tasks/${made.json().taskId}`])
    await b().deps.core.tasks.wait(made.json().taskId)
    const task = await a().send('GET', String(made.headers.location), headers)
    expect(task.json()).toMatchObject({ status: 'succeeded', requestor: 'token:test-administrator' })
    expect(b().deps.features.vms.service.get(made.json().resourceId).vm.state.hostId).toBe(b().id)
    const actions = ({ deps }: TestHost) => deps.audit.list(1e9, 9).map(({ who, action }) => `${who} ${action}`)
    expect(actions(b())).toContain('token:test-administrator vm.create')
    expect(actions(a())).not.toContain('token:test-administrator vm.create')
    const gone = await a().send('DELETE', `/api/v1/vms/${made.json().resourceId}`, { ...headers, 'if-match': '*' })
    expect(gone.statusCode).toBe(202)
  })

  it('is audited there with the address of the client behind a trusted proxy', async () => {
    const change = { ...headers, 'if-match': '*', 'x-forwarded-for': '203.0.113.9' }
    await a().send('PUT', '/api/v1/settings/security', change, { trustedProxies: ['127.0.0.1'] })
    await a().send('PATCH', `/api/v1/vms/${vmOf(b()).id}`, change, { description: 'through a proxy' })
    expect(
      b()
        .deps.audit.list(1e9, 20)
        .find(({ action }) => action === 'vm.update')?.from,
    ).toBe('203.0.113.9')
  })

  it('relays tasks and events of kinds that only a newer version knows', async () => {
    const router = { kind: 'routers' as never, id: newId(), name: 'edge' }
    const seen: ApiEvent[] = []
    onTestFinished(a().deps.core.events.subscribe(undefined, event => seen.push(event), expect.fail))
    onTestFinished(a().deps.features.cluster.service.peers.hold())
    const listed = async () => (await a().send('GET', `/api/v1/tasks?target=${router.id}`, headers)).json().items
    const hasRouterEvent = () => {
      b().deps.core.events.resource(router.kind, router.id, 'updated')
      return seen.some(event => event.type === 'resource' && event.kind === 'routers')
    }
    await expect.poll(hasRouterEvent, { timeout: 30_000 }).toBe(true)
    const spec = { kind: 'router.create', title: 'Create a router', targets: [router], requestor: 'admin' }
    const { id } = await b().deps.core.tasks.start(spec, async () => {})
    await expect.poll(listed, { timeout: 30_000 }).toMatchObject([{ id, status: 'succeeded', targets: [router] }])
    expect(seen.some(event => event.type === 'task' && event.task.id === id)).toBe(true)
    expect((await a().send('GET', `/api/v1/tasks/${id}`, headers)).json().targets).toEqual([router])
  })

  it('takes effect once with an Idempotency-Key', async () => {
    const once = { ...headers, 'idempotency-key': newId() }
    const send = () => a().send('POST', '/api/v1/vms', once, { name: 'only-once', hostId: b().id })
    const [first, second] = [await send(), await send()]
    expect([first.statusCode, second.json(), second.headers['idempotency-replayed']]).toEqual([
      ...[202, first.json(), 'true'],
    ])
  })

  it('forwards an upload to the requested pool, without storing it', async () => {
    const pool = b().deps.features.storage.service.pools
    const poolId = (await pool.list()).find(({ config }) => config.hostId === b().id)?.id
    const content = Buffer.alloc(4 * MIB, 'x')
    const body = { name: 'from-afar', poolId, sizeBytes: content.length }
    const { id } = (await a().send('POST', '/api/v1/uploads', headers, body)).json()
    expect((await b().deps.features.storage.service.uploads.get(id)).name).toBe('from-afar')
    const request = requestHttps({
      host: '127.0.0.1',
      port: (a().app.server.address() as AddressInfo).port,
      rejectUnauthorized: false,
      method: 'PATCH',
      path: `/api/v1/uploads/${id}`,
      headers: { ...headers, 'upload-offset': '0', 'content-type': 'application/octet-stream' },
    })
    request.end(content)
    const [response] = await once(request, 'response')
    expect([response.statusCode, response.headers['upload-offset']]).toEqual([204, String(content.length)])

    // Refused before the body has arrived: the reason has to be received, also over HTTP/2.
    const client = connect(`https://127.0.0.1:${(a().app.server.address() as AddressInfo).port}`, {
      rejectUnauthorized: false,
    })
    const stream = client.request({
      ':method': 'PATCH',
      ':path': `/api/v1/uploads/${id}`,
      ...headers,
      'upload-offset': '7',
      'content-type': 'application/octet-stream',
    })
    stream.write(Buffer.alloc(MIB))
    let reason = ''
    stream.on('data', piece => {
      reason += piece
    })
    const [refused] = await once(stream, 'response')
    // The stream must not stay open for the rest of the body.
    await once(stream, 'close')
    expect([refused[':status'], JSON.parse(reason).code]).toEqual([409, 'offset_mismatch'])
    client.destroy()
  })

  it('confirms a pending change over a new connection', async () => {
    const url = `/api/v1/hosts/${b().id}`
    const tag = { 'if-match': String((await a().send('GET', url, headers)).headers.etag) }
    const proposed = await a().send('PATCH', url, { ...headers, ...tag }, { hostName: 'bravo-2' })
    expect([proposed.statusCode, proposed.json().hostId]).toEqual([202, b().id])
    const change = `/api/v1/changes/${proposed.json().id}`
    const status = async () => (await a().send('GET', change, headers)).json().status
    await expect.poll(status).toBe('waiting')
    const confirmed = await a().send('POST', `${change}/actions/confirm`, headers)
    expect([confirmed.statusCode, confirmed.json().status]).toEqual([200, 'confirmed'])
    expect(b().deps.hostName()).toBe('bravo-2')
  })

  it('opens a console', async () => {
    const vm = vmOf(b())
    if (vm.state.power !== 'running') {
      const { taskId } = (await a().send('POST', `/api/v1/vms/${vm.id}/actions/start`, headers)).json()
      await b().deps.core.tasks.wait(taskId)
    }
    const { port } = a().app.server.address() as AddressInfo
    const socket = new WebSocket(`wss://127.0.0.1:${port}/api/v1/vms/${vm.id}/console/vnc`, {
      headers,
      rejectUnauthorized: false,
    })
    const [data] = await once(socket, 'message')
    expect(String(data)).toBe('RFB 003.008\n')
    socket.close()
    const [code] = await once(socket, 'close')
    expect(code).toBe(1005)
  })

  it('is served whatever body the previous one had', async () => {
    const { port } = a().app.server.address() as AddressInfo
    const send = async (method: string, more: Record<string, string>, body?: string) => {
      const request = requestHttps({
        host: '127.0.0.1',
        port,
        rejectUnauthorized: false,
        agent: false,
        signal: AbortSignal.timeout(30_000),
        method,
        path: `/api/v1/vms/${vmOf(b()).id}`,
        headers: { ...headers, ...more },
      })
      request.end(body)
      const [response] = await once(request, 'response')
      response.resume()
      return response.statusCode
    }
    expect(await send('GET', { 'content-length': '64' }, 'x'.repeat(64))).toBe(200)
    expect(await send('GET', {})).toBe(200)
    const chunked = { 'transfer-encoding': 'chunked', 'content-type': 'application/json', 'if-match': '"0"' }
    expect(await send('DELETE', chunked, '{}')).toBeGreaterThanOrEqual(400)
    for (let count = 0; count < 3; count++) expect(await send('GET', {})).toBe(200)
  })

  it('is refused when it claims to come from a member', async () => {
    const forged = { [CALLER_HEADER]: Buffer.from('{"role":"administrator"}').toString('base64url') }
    const answer = await a().send('GET', '/api/v1/vms', forged)
    expect([answer.statusCode, answer.json().code]).toEqual([403, 'forbidden'])
  })
})

describe('the listener for members', () => {
  let cluster: Awaited<ReturnType<typeof testCluster>>
  beforeAll(async () => {
    cluster = await testCluster(['alpha', 'bravo'])
  }, 60_000)
  afterAll(() => cluster.close())

  /** Status of a request with this certificate, or why there is none. */
  const ask = async (port: number, hostId: string, keys: { cert: string; key: string; ca: string } | undefined) => {
    const [cert, key, ca] = await Promise.all(
      keys === undefined ? [] : [keys.cert, keys.key, keys.ca].map(path => readFile(path)),
    )
    const request = requestHttps({
      host: '127.0.0.1',
      port,
      servername: hostId,
      path: '/api/v1/vms',
      agent: false,
      cert,
      key,
      ca,
      rejectUnauthorized: false,
      headers: { [CALLER_HEADER]: encodeCaller(SYSTEM) },
    })
    request.end()
    return await once(request, 'response').then(
      ([response]) => response.statusCode,
      () => 'cut off',
    )
  }

  it('accepts members only: no other host, no certificate of another cluster, no client without one', async () => {
    const { authority, hosts, store } = cluster
    const [host, other] = hosts
    if (host === undefined || other === undefined) return expect.fail('no hosts')
    const { port } = host
    const files = membershipFiles(other.deps.config.stateDir)
    expect(await ask(port, host.id, files)).toBe(200)
    expect(await ask(port, host.id, undefined)).toBe('cut off')
    const outsider = await authority.admit(newId(), `${other.deps.config.stateDir}/outsider`)
    expect(await ask(port, host.id, outsider)).toBe('cut off')
    const foreign = await clusterAuthority()
    const copied = await foreign.admit(other.id, `${other.deps.config.stateDir}/foreign`)
    expect(await ask(port, host.id, copied)).toBe('cut off')
    await foreign.remove()
    await memberStore(store).remove(other.id)
    await expect.poll(() => ask(port, host.id, files)).toBe('cut off')
  })
})

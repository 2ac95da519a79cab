import { once } from 'node:events'
import { request as requestHttp } from 'node:http'
import { connect as connectHttp2 } from 'node:http2'
import { request as requestHttps } from 'node:https'
import { type AddressInfo, connect as connectTcp } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import WebSocket from 'ws'
import { type TestApp, testApp } from '../../testing/app.ts'
import { createRedirectServer } from './redirect.ts'

const insecure = { rejectUnauthorized: false } as const

describe('over real sockets', () => {
  let t: TestApp
  let port = 0
  let headers: { cookie: string; 'x-csrf-token': string }
  let underWay = 0
  beforeAll(async () => {
    t = await testApp({
      tls: true,
      prepare: app =>
        app.register(async instance => {
          const slow = { permission: 'settings:write', audit: 'slow' } as const
          instance.delete('/slow', { config: slow }, async (_request, reply) => {
            underWay += 1
            await once(reply.raw, 'close')
            return reply.code(202).send()
          })
          instance.get('/endless', { config: { permission: 'vms:console' } }, (_request, reply) => void reply.hijack())
          instance.get('/echo', { websocket: true, config: { permission: 'vms:console' } }, socket => {
            socket.on('message', (data, isBinary) => socket.send(data, { binary: isBinary }))
          })
        }),
    })
    await t.app.listen({ host: '127.0.0.1', port: 0 })
    port = (t.app.server.address() as AddressInfo).port
    headers = await t.logIn()
  })
  afterAll(() => t.close())

  /** One HTTP/2 request on a connection of its own: status, headers and body. */
  async function http2(path: string, send: Record<string, string> = {}, body = '') {
    const client = connectHttp2(`https://127.0.0.1:${port}`, insecure)
    const stream = client.request({ ':path': path, ':method': body === '' ? 'GET' : 'POST', ...send })
    // A GET has ended already.
    if (body !== '') stream.end(body)
    const [response] = await once(stream, 'response')
    let text = ''
    for await (const chunk of stream) text += chunk
    client.close()
    return { status: response[':status'], headers: response, text }
  }

  it('speaks HTTP/2 and HTTP/1.1 on one port', async () => {
    const two = await http2('/healthz')
    expect([two.status, JSON.parse(two.text).status]).toEqual([200, 'ok'])
    const request = requestHttps({ host: '127.0.0.1', port, path: '/healthz', ...insecure }).end()
    const [one] = await once(request, 'response')
    expect([one.statusCode, one.httpVersion]).toEqual([200, '1.1'])
    one.resume()
  })

  it('records changes made over HTTP/2 with the address of the caller', async () => {
    await http2(
      '/api/v1/session',
      { 'content-type': 'application/json' },
      '{"username":"admin","password":"wrong password"}',
    )
    await expect
      .poll(() => t.deps.audit.list(1e9, 1)[0])
      .toMatchObject({ action: 'session.create', from: '127.0.0.1', status: 401 })
  })

  it('records the changes of disconnected clients, and only those that took place', async () => {
    const admin = await t.token('administrator')
    const client = connectHttp2(`https://127.0.0.1:${port}`, insecure)
    const ask = (path: string, method: string, send: object) =>
      client.request({ ':path': path, ':method': method, ...send }).on('error', () => {})
    ask('/api/v1/session', 'POST', { 'content-type': 'application/json' }).write('{')
    ask('/slow', 'DELETE', admin)
    const one = requestHttps({ host: '127.0.0.1', port, path: '/slow', method: 'DELETE', headers: admin, ...insecure })
    one.on('error', () => {}).end()
    await expect.poll(() => underWay).toBe(2)
    one.destroy()
    client.destroy()
    const records = (wanted: string) => t.deps.audit.list(1e9, 100).filter(({ action }) => action === wanted)
    const done = { who: 'token:test-administrator', outcome: 'ok', status: 202 }
    await expect.poll(() => records('slow')).toMatchObject([done, done])
    expect(records('session.create').filter(({ outcome }) => outcome === 'ok')).toEqual([])
  })

  it('sends the security headers', async () => {
    const { headers } = await http2('/api/v1/setup')
    expect(headers['content-security-policy']).toContain("default-src 'none'")
    expect(headers['content-security-policy']).toContain("frame-ancestors 'none'")
    expect(headers['x-content-type-options']).toBe('nosniff')
    expect(headers['strict-transport-security']).toBeUndefined()
    expect(headers['cache-control']).toBe('no-store')
  })

  const open = (send: Record<string, string>, origin = `https://127.0.0.1:${port}`, path = '/echo') =>
    new WebSocket(`wss://127.0.0.1:${port}${path}`, { ...insecure, origin, headers: send })
  const refusal = async (socket: WebSocket) => {
    const [, response] = await once(socket, 'unexpected-response')
    socket.on('error', () => {}).terminate()
    return response.statusCode
  }

  it('serves WebSockets to its own pages, by cookie or token', async () => {
    const token = await t.token('operator')
    for (const send of [{ cookie: headers.cookie }, token]) {
      const socket = open(send)
      await once(socket, 'open')
      socket.send(Buffer.from([1, 2, 3]))
      const [data, isBinary] = await once(socket, 'message')
      expect([[...data], isBinary]).toEqual([[1, 2, 3], true])
      socket.close()
    }
  })

  it('refuses WebSockets of other pages, without a login, and without permission', async () => {
    expect(await refusal(open({ cookie: headers.cookie }, 'https://evil.example'))).toBe(403)
    expect(await refusal(open({}))).toBe(401)
    expect(await refusal(open(await t.token('viewer')))).toBe(403)
    // A page that an attacker on the network serves on port 80: it has our host, but not our scheme.
    expect(await refusal(open({ cookie: headers.cookie }, `http://127.0.0.1:${port}`))).toBe(403)
    const noOrigin = new WebSocket(`wss://127.0.0.1:${port}/echo`, { ...insecure, headers: { cookie: headers.cookie } })
    expect(await refusal(noOrigin)).toBe(403)
  })

  it('offers no WebSockets on other routes', async () => {
    for (const path of ['/healthz', '/api/v1/hosts', '/nowhere']) {
      expect([path, await refusal(open({}, undefined, path))]).toEqual([path, 404])
    }
  })

  it('records consoles, whatever content type the request has', async () => {
    const url = `wss://127.0.0.1:${port}/api/v1/vms/0198c0de-0000-7000-8000-000000000000/console/vnc`
    const send = { ...(await t.token('operator')), 'content-type': 'application/octet-stream' }
    const socket = new WebSocket(url, { ...insecure, headers: send })
    await once(socket, 'close')
    await expect
      .poll(() => t.deps.audit.list(1e9, 1)[0])
      .toMatchObject({
        who: 'token:test-operator',
        action: 'vm.console.vnc',
      })
  })

  /** Opens the event stream and returns its text as it arrives. */
  async function events(send: Record<string, string>) {
    const client = connectHttp2(`https://127.0.0.1:${port}`, insecure)
    const stream = client.request({ ':path': '/api/v1/events', ...send })
    let text = ''
    stream.setEncoding('utf8').on('data', chunk => {
      text += chunk
    })
    const [response] = await once(stream, 'response')
    return {
      status: response[':status'],
      type: response['content-type'],
      text: () => text,
      close: () => client.destroy(),
    }
  }

  it('streams events, and replays them after an interruption', async () => {
    const { cookie } = headers
    const first = await events({ cookie })
    expect([first.status, first.type]).toEqual([200, 'text/event-stream; charset=utf-8'])
    await expect.poll(first.text).toMatch(/^id: \d+\nevent: ready\n/)
    t.deps.core.events.resource('vms', 'one', 'created')
    await expect.poll(first.text).toContain('"id":"one"')
    first.close()
    const last = /id: (\d+)\nevent: resource/.exec(first.text())?.[1] ?? ''
    t.deps.core.events.resource('vms', 'two', 'created')
    const second = await events({ cookie, 'last-event-id': last })
    await expect.poll(second.text).toContain('"id":"two"')
    expect(second.text()).not.toContain('"id":"one"')
    second.close()
    const old = await events({ cookie, 'last-event-id': '17' })
    await expect.poll(old.text).toContain('event: lost')
    old.close()
  })

  it('presents a pending certificate to new connections, and the previous one after it was reverted', async () => {
    const fingerprint = async () => {
      const socket = connectTls({ host: '127.0.0.1', port, ...insecure })
      await once(socket, 'secureConnect')
      const { fingerprint256 } = socket.getPeerCertificate()
      socket.destroy()
      return fingerprint256
    }
    const before = await fingerprint()
    const { id } = (await t.send('POST', '/api/v1/certificate/actions/renew', headers, {})).json()
    await expect.poll(fingerprint).not.toBe(before)
    const described = (await t.send('GET', '/api/v1/certificate', headers)).json()
    expect(await fingerprint()).toBe(described.fingerprint256)
    await t.send('POST', `/api/v1/changes/${id}/actions/revert`, headers)
    await expect.poll(fingerprint).toBe(before)
  })

  it.each([
    ['/api/v1/tokens', 'POST', 401],
    ['/api/v1/tokens', 'PUT', 405],
    ['/nowhere', 'POST', 404],
  ])('does not wait for the body of a request that was refused: %s %s %i', async (path, method, status) => {
    const client = connectHttp2(`https://127.0.0.1:${port}`, insecure)
    const stream = client.request({ ':path': path, ':method': method, 'content-type': 'application/json' })
    stream.on('error', () => {}).write('{"name":')
    const [response] = await once(stream.resume(), 'response')
    expect([response[':status'], response['x-request-id']]).toEqual([status, expect.any(String)])
    await expect.poll(() => stream.closed).toBe(true)
    client.close()
  })

  it('closes a connection with an upgrade during an earlier response, without logging it', async () => {
    const warned = vi.spyOn(t.app.log, 'warn')
    const socket = connectTls({ host: '127.0.0.1', port, ...insecure, ALPNProtocols: ['http/1.1'] })
    await once(socket, 'secureConnect')
    const upgrade = 'Connection: Upgrade\r\nUpgrade: websocket\r\n'
    socket.write(
      `GET /endless HTTP/1.1\r\nHost: a\r\nCookie: ${headers.cookie}\r\n\r\nGET /echo HTTP/1.1\r\nHost: a\r\n${upgrade}\r\n`,
    )
    await once(socket.resume(), 'close')
    expect(warned).not.toHaveBeenCalled()
  })

  it('accepts an upgrade that arrives just before an earlier response has finished', async () => {
    const socket = connectTls({ host: '127.0.0.1', port, ...insecure, ALPNProtocols: ['http/1.1'] })
    const upgrade = [
      ...['GET /echo HTTP/1.1', 'Host: a', 'Origin: https://a', `Cookie: ${headers.cookie}`, 'Connection: Upgrade'],
      ...['Upgrade: websocket', 'Sec-WebSocket-Version: 13', `Sec-WebSocket-Key: ${'A'.repeat(22)}==`],
    ]
    socket.write(['GET /healthz HTTP/1.1', 'Host: a', '', ...upgrade, '', ''].join('\r\n'))
    let received = ''
    for await (const chunk of socket) {
      received += chunk
      if (received.includes('HTTP/1.1 101')) break
    }
    expect(received).toMatch(/^HTTP\/1\.1 200 .*HTTP\/1\.1 101 /s)
  })

  it('responds to data that is not HTTP, and continues', async () => {
    const socket = connectTls({ host: '127.0.0.1', port, ...insecure, ALPNProtocols: ['http/1.1'] })
    await once(socket, 'secureConnect')
    socket.write('this is \x00 not HTTP\r\n\r\n')
    const [data] = await once(socket, 'data')
    expect(String(data)).toMatch(/^HTTP\/1\.1 400 /)
    expect((await http2('/healthz')).status).toBe(200)
  })

  it('closes connections whose handshake takes too long', async () => {
    const silent = connectTcp({ host: '127.0.0.1', port }).on('error', () => {})
    const [accepted] = await once(t.app.server, 'connection')
    // The effect of the handshake timeout.
    t.app.server.emit('tlsClientError', new Error('TLS handshake timeout'), accepted)
    await expect.poll(() => silent.resume().closed).toBe(true)
  })

  it('closes with open streams and connections', async () => {
    const other = await testApp({ tls: true })
    await other.app.listen({ host: '127.0.0.1', port: 0 })
    const { cookie } = await other.logIn()
    const client = connectHttp2(`https://127.0.0.1:${(other.app.server.address() as AddressInfo).port}`, insecure)
    client.on('error', () => {})
    const stream = client.request({ ':path': '/api/v1/events', cookie })
    stream.on('error', () => {}).resume()
    await once(stream, 'response')
    await other.close()
    await expect.poll(() => stream.closed).toBe(true)
  })
})

describe('plain HTTP', () => {
  it.each([
    ['lab_host_1.lan', 'https://lab_host_1.lan/vms'],
    ['Host-1.example.org.:80', 'https://host-1.example.org./vms'],
    ['[2001:db8::1]:8080', 'https://[2001:db8::1]/vms'],
    ['a/b', undefined],
    ['user@example.org', undefined],
    ['a b', undefined],
  ])('of %j is redirected to %j', async (host, expected) => {
    const server = createRedirectServer(443).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const request = requestHttp({ host: '127.0.0.1', port, path: '/vms', headers: { host } }).end()
    const [response] = await once(request, 'response')
    expect([response.statusCode, response.headers.location]).toEqual([expected === undefined ? 400 : 308, expected])
    server.close()
  })

  it('is redirected to TLS, and nothing else', async () => {
    const server = createRedirectServer(8443).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const get = (path: string, method = 'GET') => fetch(`${origin}${path}`, { redirect: 'manual', method })
    const response = await get('/vms?x=1', 'POST')
    expect([response.status, response.headers.get('location')]).toEqual([308, 'https://127.0.0.1:8443/vms?x=1'])
    server.close()
  })

  it('is not blocked by a client with many idle connections', async () => {
    const server = createRedirectServer(8443).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const from = { host: '127.0.0.1', port, localAddress: '127.0.0.2' }
    const idle = Array.from({ length: 70 }, () => connectTcp(from).on('error', () => {}))
    await expect.poll(() => idle.filter(socket => socket.closed).length).toBe(62)
    expect((await fetch(`http://127.0.0.1:${port}/`, { redirect: 'manual' })).status).toBe(308)
    server.closeAllConnections()
    server.close()
  })
})

it('stops although a client never completes its request', async () => {
  const t = await testApp({ tls: true })
  const client = connectHttp2(await t.app.listen({ host: '127.0.0.1', port: 0 }), insecure).on('error', () => {})
  const headers = { ':method': 'POST', ':path': '/api/v1/session', 'content-type': 'application/json' }
  const stream = client.request(headers).on('error', () => {})
  stream.resume().write('{')
  await once(t.app.server, 'request')
  await t.close()
  await expect.poll(() => stream.closed).toBe(true)
})

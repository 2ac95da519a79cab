import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { ForwardedBy } from '../../core/http/forwarded.ts'
import { createQuickClient } from './quick-client.ts'
import { QUICK, serveQuickly } from './quick-server.ts'
import type { Read } from './reads.ts'

const by = (name: string, requestId: string): ForwardedBy => ({
  principal: { id: name, name, role: 'viewer', via: 'token' },
  address: '192.0.2.7',
  requestId,
  connectedAtMs: 0,
  isOpen: () => true,
})

/** A member with these resources, and a client for it. */
async function pair(read: Read, isUpgraded = true) {
  const server = createServer((_request, response) => response.end('as usual'))
  if (isUpgraded)
    server.on('upgrade', (_request, socket) =>
      serveQuickly(socket, { read, admit: (name, id) => (name === 'nobody' ? undefined : by(name, id)) }),
    )
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const headers = { connection: 'Upgrade', upgrade: QUICK }
  const ending = new AbortController()
  let opened = 0
  const { get, drop } = createQuickClient(() => {
    opened += 1
    return request({ host: '127.0.0.1', port, headers })
  }, ending.signal)
  onTestFinished(() => {
    ending.abort()
    server.close()
  })
  return {
    drop,
    opened: () => opened,
    ask: (path: string, caller = 'me') => get('alpha', path, { caller, requestId: '7' }),
  }
}

test('the first request opens a connection, which serves the next ones until it ends', async () => {
  const { ask, drop, opened } = await pair(async (path, { principal, requestId }) => ({
    headers: { etag: '"7"' },
    body: { path, name: `größer als ${principal.name}`, requestId },
  }))
  expect(await ask('/first')).toBeUndefined()
  await expect.poll(() => ask('/next')).toBeDefined()
  const found = await ask('/last', 'you')
  const body = JSON.parse(Buffer.from(found?.body ?? '', 'latin1').toString())
  expect([found?.headers, body]).toEqual([{ etag: '"7"' }, { path: '/last', name: 'größer als you', requestId: '7' }])
  expect(opened()).toBe(1)
  drop('alpha')
  expect(await ask('/gone')).toBeUndefined()
})

test('requests that it does not support use HTTP, and the connection serves the next request', async () => {
  const large = 'x'.repeat(300_000)
  const { ask, opened } = await pair(async path =>
    path === '/unknown' ? undefined : { headers: {}, body: path === '/large' ? large : path },
  )
  await expect.poll(() => ask('/known')).toBeDefined()
  for (const path of ['/unknown', '/large']) expect(await ask(path)).toBeUndefined()
  expect((await ask('/known'))?.body).toBe('"/known"')
  expect(opened()).toBe(1)
  // A former member gets no response, and the connection is closed.
  expect(await ask('/known', 'nobody')).toBeUndefined()
})

test('a member without such connections receives the request over HTTP', async () => {
  const { ask } = await pair(async () => expect.fail('it was asked'), false)
  for (let count = 0; count < 3; count++) expect(await ask('/any')).toBeUndefined()
})

import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { createSecureContext } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { selfSigned } from '../../system/openssl.ts'
import type { Members } from '../membership/members.ts'
import { createPeerClient } from './client.ts'

/** Linux refuses connections to a broadcast address as it does all others without a network: at once. */
const UNREACHABLE = '127.255.255.255'

it('reports that a member does not respond while this host has no network', async () => {
  const ending = new AbortController()
  const bravo = { id: 'bravo', name: 'bravo', addresses: [UNREACHABLE, UNREACHABLE], ports: { api: 9 } }
  const client = createPeerClient({
    hostId: 'alpha',
    // Only the part of them that it uses.
    members: { get: (id: string) => (id === 'bravo' ? bravo : undefined) } as unknown as Members,
    secureContext: createSecureContext(),
    signal: ending.signal,
  })
  // An error of the connection that nobody listens to would fail this test.
  await expect(client.request('bravo', { path: '/' })).rejects.toThrow('The host bravo is not responding')
  ending.abort()
})

it('finds a member again whose idle connections lead nowhere, as after it got another address', async () => {
  const pem = await selfSigned({ commonName: 'bravo', dnsNames: ['bravo'], addresses: [] })
  const [open, dead] = [new Set<unknown>(), new Set<unknown>()]
  const server = createServer({ key: pem, cert: pem }, ({ socket }, response) => {
    open.add(socket)
    if (!dead.has(socket)) response.end()
  })
  server.keepAliveTimeout = 60_000
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const ending = new AbortController()
  onTestFinished(() => {
    ending.abort()
    server.close().closeAllConnections()
  })
  const bravo = { name: 'bravo', addresses: ['127.0.0.1'], ports: { api: (server.address() as AddressInfo).port } }
  const client = createPeerClient({
    hostId: 'alpha',
    members: { get: () => bravo } as unknown as Members,
    secureContext: createSecureContext({ ca: pem }),
    signal: ending.signal,
  })
  await Promise.all([1, 2, 3].map(async () => await text(await client.request('bravo', { path: '/' }))))
  for (const socket of open) dead.add(socket)
  expect(dead.size).toBe(3)

  client.contacts.lost('bravo', client.contacts.of('bravo'))
  await expect.poll(() => client.contacts.of('bravo').responds).toBe(true)
})

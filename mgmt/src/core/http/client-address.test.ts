import { expect, it } from 'vitest'
import { inNetworks } from '../lib/ip.ts'
import { clientBehind } from './client-address.ts'

const isTrusted = inNetworks(['192.0.2.0/28', '2001:db8:1::/64'])

it.each([
  ['an untrusted peer', '198.51.100.7', '203.0.113.1', '198.51.100.7'],
  ['a proxy without the header', '192.0.2.1', undefined, '192.0.2.1'],
  ['a proxy on a dual-stack socket', '::ffff:192.0.2.1', '203.0.113.1', '203.0.113.1'],
  ['a client that sends the header itself', '192.0.2.1', '192.0.2.2, 10.0.0.1, 203.0.113.1', '203.0.113.1'],
  ['two proxies', '2001:db8:1::1', '10.0.0.1, 203.0.113.1,192.0.2.2', '203.0.113.1'],
  ['a proxy that adds the port', '192.0.2.1', '203.0.113.1:4711', '203.0.113.1'],
  ['an IPv6 client with its port', '192.0.2.1', '[2001:DB8:2::1]:4711', '2001:db8:2::1'],
  ['an IPv6 client', '192.0.2.1', '2001:db8:2::1', '2001:db8:2::1'],
  ['a proxy that hides its client', '192.0.2.1', '203.0.113.1, unknown', '192.0.2.1'],
  ['an empty header', '192.0.2.1', '', '192.0.2.1'],
  ['a connection that has closed', '', '203.0.113.1', ''],
])('finds the client of %s', (_, peer, header, client) => {
  expect(clientBehind(peer, header, isTrusted)).toBe(client)
})

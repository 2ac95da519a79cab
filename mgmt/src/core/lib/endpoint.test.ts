import { expect, it } from 'vitest'
import { parseEndpoint, parseHostOn } from './endpoint.ts'

it.each([
  ['ntp.example.org', 'ntp.example.org', undefined],
  [' ntp.example.org. ', 'ntp.example.org', undefined],
  ['ntp.example.org:123', 'ntp.example.org', 123],
  ['ntp://ntp.example.org:123/', 'ntp.example.org', 123],
  ['lab_host_1', 'lab_host_1', undefined],
  ['192.0.2.1', '192.0.2.1', undefined],
  ['192.0.2.1:65535', '192.0.2.1', 65_535],
  ['2001:DB8:0::1', '2001:db8::1', undefined],
  ['[2001:db8::1]', '2001:db8::1', undefined],
  ['[2001:db8::1]:6514', '2001:db8::1', 6514],
  ['zeit.müller.example:123', 'zeit.xn--mller-kva.example', 123],
])('%j is a host', (text, host, port) => expect(parseEndpoint(text)).toEqual({ host, port }))

it.each([
  ['', 'host name'],
  ['a b', 'host name'],
  ['-x', 'host name'],
  ['a..b', 'host name'],
  ['10.0.0', 'host name'],
  ['192.0.2.300', 'host name'],
  ['192.0.02.1', 'host name'],
  ['2001:db8::1::2', 'host name'],
  ['[2001:db8::1', 'host name'],
  ['a\nNTP=b', 'host name'],
  ['host:', 'port from 1 to 65535'],
  ['host:ntp', 'port from 1 to 65535'],
  ['host:0', 'port from 1 to 65535'],
  ['host:65536', 'port from 1 to 65535'],
  ['https://host/path', 'without a path'],
  ['me@host', 'without a path or a user'],
])('%j is none: %s', (text, problem) => {
  expect(parseEndpoint(text)).toEqual({ problem: expect.stringContaining(problem) })
})

it('accepts the fixed port of a protocol, and refuses others', () => {
  expect(parseHostOn(123, 'a.example:123')).toEqual({ host: 'a.example' })
  expect(parseHostOn(123, 'a.example:1123')).toEqual({ problem: expect.stringContaining('always 123') })
})

import { expect, test } from 'vitest'
import { BmcSettings } from './bmc.schema.ts'
import { compareSystems, controlSameServer, endpointOf, isUnchanged, withoutPlaceholders } from './identity.rules.ts'

const UUID = '00112233-4455-6677-8899-aabbccddeeff'
const OTHER = '00112233-4455-6677-8899-aabbccddee00'
const system = (uuid = '', serial = '') => withoutPlaceholders({ uuid, serial })

test.each([
  [system(UUID.toUpperCase()), 'same'],
  [system('33221100-5544-7766-8899-aabbccddeeff'), 'same'],
  [system('ffeeddcc-bbaa-9988-7766-554433221100'), 'same'],
  [system(OTHER, 'CZ1234'), 'different'],
  [system('', ' cz1234 '), 'same'],
  [system('', 'CZ9999'), 'different'],
  [system('00000000-0000-0000-0000-000000000000', 'To Be Filled By O.E.M.'), 'unknown'],
  [system('00020003-0004-0005-0006-000700080009', '0123456789'), 'unknown'],
])('%j is compared with a host as %s', (reported, verdict) => {
  expect(compareSystems(system(UUID, 'CZ1234'), reported)).toBe(verdict)
})

test('a BMC that stops reporting its identity has changed', () => {
  expect([isUnchanged(system(UUID), system()), isUnchanged(system(), system(UUID))]).toEqual([false, true])
})

test('the same server is recognised by its identity, or else by the address', () => {
  const bmc = (address: string, uuid?: string, protocol: 'ipmi' | 'redfish' = 'redfish') => ({
    protocol,
    address,
    system: system(uuid),
  })
  expect(controlSameServer(bmc('a', UUID), bmc('b', UUID, 'ipmi'))).toBe(true)
  expect(controlSameServer(bmc('a', UUID), bmc('a', OTHER))).toBe(false)
  expect(controlSameServer(bmc('a'), bmc('a:443'))).toBe(true)
  expect(controlSameServer(bmc('a'), bmc('a', '', 'ipmi'))).toBe(true)
  expect(controlSameServer(bmc('a'), bmc('a:8443'))).toBe(false)
})

const parse = (more: object) => BmcSettings.safeParse({ protocol: 'ipmi', address: 'a', user: 'u', ...more })

test.each([
  [' BMC.Example. ', 'bmc.example', 623],
  ['192.0.2.7:6230', '192.0.2.7', 6230],
  ['2001:DB8:0::7', '2001:db8::7', 623],
  ['https://[2001:db8::7]:8443/login.html#start', '2001:db8::7', 8443],
])('the address "%s" is accepted', (address, host, port) => {
  expect(endpointOf(parse({ address }).data ?? expect.fail('it is refused'))).toEqual({ host, port })
})

test.each([
  { address: '-H' },
  { address: 'a:0' },
  { user: 'u'.repeat(17) },
  { password: 'ä'.repeat(11) },
  { password: 'a\0b' },
  { protocol: 'redfish', user: 'a:b' },
  { fingerprint: 'AA:BB' },
])('%j is refused', settings => {
  expect(parse(settings).success).toBe(false)
})

import { expect, it } from 'vitest'
import type { Manifest } from '../../vms/backup/contents.rules.ts'
import { AddressMapping } from '../../vms/backup/origin.schema.ts'
import { readdress } from './addresses.rules.ts'

const NOW = '2027-01-01T00:00:00.000Z'
const SUBNETS = { sourceSubnet: '10.1.0.0/23', targetSubnet: '192.168.4.0/23' }
const STATIC = {
  addresses: ['10.1.1.7/23', '2001:db8::7/64'],
  gateways: ['10.1.0.1', 'fe80::1'],
  nameServers: ['10.1.0.53', '9.9.9.9'],
}

const manifestOf = (nic: object, more: { cloudInit?: object; hasAgent?: boolean } = {}) =>
  ({
    networks: { 'hq-lan': 'lan' },
    hasAgent: more.hasAgent ?? false,
    config: { nics: [{ mac: 'm', networkId: 'hq-lan', ...nic }], cloudInit: more.cloudInit },
  }) as unknown as Manifest
const toDr = (manifest: Manifest, more = {}) =>
  readdress(manifest, { networkMappings: [{ from: 'LAN', networkId: 'dr', addresses: { ...SUBNETS, ...more } }] }, NOW)

it('keeps host parts, and leaves other subnets and IPv6 alone', () => {
  const addresses = ['10.1.1.7', '10.1.0.128/25', '10.1.2.7', '2001:db8::7']
  const { config, changes } = toDr(manifestOf({ addresses }, { cloudInit: { userData: '', network: STATIC } }))
  expect(config.nics[0]?.addresses).toEqual(['192.168.5.7', '192.168.4.128/25', '10.1.2.7', '2001:db8::7'])
  expect(config.cloudInit).toMatchObject({
    readdressedAt: NOW,
    network: {
      addresses: ['192.168.5.7/23', '2001:db8::7/64'],
      gateways: ['192.168.4.1', 'fe80::1'],
      nameServers: ['192.168.4.53', '9.9.9.9'],
    },
  })
  expect(changes).toEqual([{ mac: 'm', network: 'lan', from: '10.1.1.7', to: '192.168.5.7', method: 'cloud-init' }])
})

it('is undone when the adapter returns to its network, and only then', () => {
  const before = manifestOf({ addresses: ['10.1.1.7'] }, { cloudInit: { userData: '', network: STATIC } })
  const { config, former } = toDr(before, { gateway: '192.168.5.254', nameServers: ['1.1.1.1'] })
  expect(config.cloudInit?.network).toMatchObject({ gateways: ['192.168.5.254', 'fe80::1'], nameServers: ['1.1.1.1'] })
  expect(AddressMapping.safeParse(former[0]?.addresses).success).toBe(true)
  const atDr = { ...before, config, origin: { formerAddresses: former } }
  const to = (networkId: string) => readdress(atDr, { networkMappings: [{ from: 'lan', networkId }] }, NOW).config
  expect(to('hq-lan')).toMatchObject({ nics: before.config.nics, cloudInit: { network: STATIC } })
  expect(to('third')).toEqual(config)
})

const declared = { addresses: ['10.1.0.9'] }
it.each([
  ['dhcp', { fixedAddress: '10.1.0.9' }, { hasAgent: true }],
  ['command', declared, { hasAgent: true }],
  ['manual', declared, {}],
  ['manual', {}, { hasAgent: true }],
  ['manual', {}, { cloudInit: { userData: 'text', rawUserData: true, network: STATIC } }],
])('tells what changes the address in the guest: %s', (method, nic, more) => {
  const command = 'set {mac} {oldAddress} {address}/{prefixLength} {gateway} {constructor}'
  const { changes, commands } = toDr(manifestOf(nic, more), { command, gateway: '192.168.4.1' })
  expect(changes.map(each => each.method)).toEqual([method])
  expect(commands).toEqual(method === 'command' ? ['set m 10.1.0.9 192.168.4.9/23 192.168.4.1 {constructor}'] : [])
})

it.each([
  [{ targetSubnet: '192.168.4.0/24' }, 'use the prefix length of the source subnet, /23'],
  [{ gateway: '10.1.0.1' }, 'enter an address in 192.168.4.0/23'],
  [{ sourceSubnet: 'lan' }, 'enter an IPv4 subnet such as 10.1.0.0/24'],
])('refuses %j', (wrong, message) => {
  expect(AddressMapping.safeParse({ ...SUBNETS, ...wrong }).error?.issues).toMatchObject([{ message }])
})

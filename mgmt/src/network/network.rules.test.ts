import { describe, expect, it } from 'vitest'
import { UnicastMac } from '../core/api/address.schema.ts'
import { newId } from '../core/lib/id.ts'
import { formatAddress, netmask, overlap, parseAddress, parseSubnet } from '../core/lib/ip.ts'
import { checkChange } from './change.rules.ts'
import { gatewayOf } from './nat.rules.ts'
import { bridgeMac, bridgeOf, checkConfig, freeNatConfig, isOurBridge } from './network.rules.ts'

const nat = (subnet: string, dhcp: [string, string] | null = null) => ({
  type: 'nat' as const,
  description: '',
  subnet,
  dhcp: dhcp === null ? null : { rangeStart: dhcp[0], rangeEnd: dhcp[1] },
  dnsServers: [],
})
const bridged = (vlan: number | null) => ({ type: 'bridged' as const, description: '', vlan })

describe('addresses', () => {
  it.each(['0.0.0.0', '10.77.0.1', '127.255.255.255', '128.0.0.0', '255.255.255.255'])('%s survives', text => {
    expect(formatAddress(parseAddress(text))).toBe(text)
  })

  it('calculates ranges and masks', () => {
    expect(parseSubnet('10.77.0.200/25')).toEqual({
      first: parseAddress('10.77.0.128'),
      last: parseAddress('10.77.0.255'),
      prefix: 25,
    })
    expect(netmask(parseSubnet('10.0.0.0/8'))).toBe('255.0.0.0')
    expect(netmask(parseSubnet('192.168.1.0/29'))).toBe('255.255.255.248')
    expect(overlap(parseSubnet('10.77.0.0/24'), parseSubnet('10.77.0.128/25'))).toBe(true)
    expect(overlap(parseSubnet('10.77.0.0/24'), parseSubnet('10.77.1.0/24'))).toBe(false)
  })
})

describe('a network', () => {
  it('has a bridge name that the kernel accepts and a fixed unicast address', () => {
    const id = newId()
    expect(bridgeOf(id)).toHaveLength(13)
    expect(isOurBridge(bridgeOf(id))).toBe(true)
    expect(bridgeOf(id)).not.toBe(bridgeOf(newId()))
    expect(UnicastMac.safeParse(bridgeMac(id)).success).toBe(true)
    for (const name of ['br-uplink', 'lqx', 'lqx0123456789a', 'lqx01234567zz']) expect(isOurBridge(name)).toBe(false)
  })

  it.each([
    ['10.77.0.0/24', null],
    ['10.77.0.0/24', ['10.77.0.2', '10.77.0.254']],
    ['192.168.4.8/29', ['192.168.4.10', '192.168.4.14']],
    ['10.0.0.0/8', ['10.200.0.0', '10.210.0.0']],
    ['172.16.0.0/12', null],
    ['100.64.5.0/24', null],
  ] as const)('takes %s with DHCP %s', (subnet, range) => {
    expect(() => checkConfig(nat(subnet, range === null ? null : [...range]), [])).not.toThrow()
  })

  it.each([
    ['10.77.0.5/24', null, 'Write the subnet as 10.77.0.0/24'],
    ['8.8.8.0/24', null, 'private'],
    ['172.16.0.0/11', null, '/11|private|Write'],
    ['192.168.0.0/15', null, 'private'],
    ['100.128.0.0/24', null, 'private'],
    ['10.0.0.0/7', null, 'between /8 and /29'],
    ['10.0.0.0/30', null, 'between /8 and /29'],
    ['10.77.0.0/24', ['10.77.0.1', '10.77.0.9'], 'is the gateway'],
    ['10.77.0.0/24', ['10.77.0.0', '10.77.0.9'], 'is the gateway'],
    ['10.77.0.0/24', ['10.77.0.10', '10.77.0.255'], 'Choose a DHCP range'],
    ['10.77.0.0/24', ['10.77.1.10', '10.77.1.20'], 'Choose a DHCP range'],
    ['10.77.0.0/24', ['10.77.0.20', '10.77.0.10'], 'ends before it starts'],
  ] as const)('refuses %s with DHCP %s', (subnet, range, text) => {
    expect(() => checkConfig(nat(subnet, range === null ? null : [...range]), [])).toThrow(new RegExp(text))
  })

  it('gives guests DNS servers that they can reach', () => {
    const used = [
      { subnet: '192.168.1.5/24', by: 'the host', isHost: true },
      { subnet: '10.78.0.0/24', by: 'the network "lab"' },
    ]
    const check = (server: string) => () => checkConfig({ ...nat('10.77.0.0/24'), dnsServers: [server] }, used)
    for (const server of ['10.77.0.1', '192.168.1.1', '9.9.9.9']) expect(check(server)).not.toThrow()
    for (const server of ['192.168.1.5', '10.78.0.1', '127.0.0.53']) {
      expect(check(server)).toThrow('The host’s DNS server is at 10.77.0.1.')
    }
  })

  it('does not overlap with others, and names them', () => {
    const used = [{ subnet: '10.77.0.15/24', by: 'the host' }]
    expect(() => checkConfig(nat('10.77.0.0/16'), used)).toThrow('10.77.0.15/24 of the host')
    expect(() => checkConfig(nat('10.78.0.0/16'), used)).not.toThrow()
    expect(() => checkConfig(bridged(5), used)).not.toThrow()
  })

  it('has its first address as gateway', () => {
    expect(gatewayOf(nat('192.168.4.8/29'))).toBe('192.168.4.9')
  })

  it('can be changed without users, and keeps the settings that adapters depend on otherwise', () => {
    const [a, b] = [nat('10.77.0.0/24'), nat('10.78.0.0/24')]
    expect(() => checkChange('n', a, b, 0)).not.toThrow()
    expect(() => checkChange('n', a, b, 2)).toThrow('2 network adapters')
    expect(() => checkChange('n', a, { ...a, dnsServers: ['9.9.9.9'], description: 'x' }, 2)).not.toThrow()
    expect(() => checkChange('n', bridged(1), bridged(2), 1)).toThrow('VLAN')
    expect(() => checkChange('n', bridged(1), a, 0)).toThrow('The type of "n" cannot be changed')
  })

  it('built in gets the first free subnet', () => {
    expect(freeNatConfig([]).subnet).toBe('10.77.0.0/24')
    const uplink = [{ subnet: '10.77.0.15/23', by: 'the host' }]
    const chosen = freeNatConfig(uplink)
    expect(chosen).toMatchObject({ subnet: '10.78.0.0/24', dhcp: { rangeStart: '10.78.0.10' } })
    expect(() => checkConfig(chosen, uplink)).not.toThrow()
    expect(() => freeNatConfig([{ subnet: '10.0.0.1/8', by: 'the host' }])).toThrow('No free subnet')
  })
})

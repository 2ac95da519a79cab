import { expect, it } from 'vitest'
import { rangeOf, segmentOf } from './network-view.ts'

const bridged = (vlan: number | null) => ({ config: { type: 'bridged' as const, description: '', vlan } })
const nat = (dhcp: { rangeStart: string; rangeEnd: string } | null) => ({
  config: { type: 'nat' as const, description: '', subnet: '10.0.0.0/24', dhcp, dnsServers: [] },
})

it('distinguishes networks by VLAN or subnet', () => {
  const overlay = { config: { type: 'overlay' as const, description: '', subnet: '10.0.1.0/24', dnsServers: [] } }
  expect([bridged(null), bridged(7), nat(null), overlay].map(segmentOf)).toEqual([
    ...['No VLAN', 'VLAN 7', '10.0.0.0/24', '10.0.1.0/24'],
  ])
  expect(rangeOf(nat({ rangeStart: '10.0.0.2', rangeEnd: '10.0.0.9' }))).toBe('10.0.0.2 – 10.0.0.9')
  expect(rangeOf(nat(null))).toBeNull()
})

import { describe, expect, it } from 'vitest'
import type { Group } from './membership.rules.ts'
import { planPolicy, type Surroundings, type VmAdapter } from './policy.rules.ts'

const group = (id: string, mode: 'enforce' | 'log' = 'enforce'): Group => ({
  id,
  name: id,
  config: { description: '', mode, vmIds: [], tags: [id], rules: [] },
})
const adapter = (id: string, tags: string[], more: Partial<VmAdapter> = {}): VmAdapter => ({
  id,
  vmId: id,
  vmName: id,
  mac: id,
  tags,
  connected: true,
  networkId: 'lan',
  hostId: 'here',
  ...more,
})
const surroundings = (plugged: string[] = []): Surroundings => ({
  networks: [
    { id: 'lan', bridge: 'br-uplink', config: { type: 'bridged', description: '', vlan: 30 } },
    { id: 'trunk', bridge: 'br-uplink', config: { type: 'bridged', description: '', vlan: null, trunk: 'all' } },
  ],
  plugged: new Set(plugged),
  isHere: hostId => hostId === 'here',
  leasedTo: () => [],
})

describe('the policy of a host', () => {
  it('needs no OVN without groups, but keeps the port of a former member until it has moved', () => {
    expect(planPolicy([], [adapter('a', [])], surroundings())).toBeUndefined()
    expect(planPolicy([], [adapter('a', [])], surroundings(['a']))?.segments).toMatchObject([{ ports: [{ id: 'a' }] }])
  })

  it('has ports for its own members, and the addresses of all that it can tell apart', () => {
    const adapters = [
      adapter('own', ['web']),
      adapter('plain', []),
      adapter('remote', ['web'], { hostId: 'there', addresses: ['192.0.2.2'] }),
      adapter('behind', ['web'], { hostId: 'there', networkId: 'nat of another host', addresses: ['10.77.0.10'] }),
    ]
    expect(planPolicy([group('web')], adapters, surroundings())).toMatchObject({
      segments: [{ id: 'lan', vlan: 30, ports: [{ id: 'own' }] }],
      groups: [{ portIds: ['own'], addresses: ['192.0.2.2'] }],
    })
  })

  it('applies only the allowing rules of a group that logs to a VM of an enforced one', () => {
    const adapters = [adapter('both', ['web', 'trial']), adapter('tried', ['trial'])]
    const { groups } = planPolicy([group('web'), group('trial', 'log')], adapters, surroundings()) ?? {}
    expect(groups?.map(({ portIds }) => portIds)).toEqual([['both'], ['tried']])
    expect(groups?.map(({ allowedPortIds }) => allowedPortIds)).toEqual([[], ['both']])
  })

  it('gives an adapter on a trunk no port', () => {
    const adapters = [adapter('router', ['web'], { networkId: 'trunk' })]
    expect(planPolicy([group('web')], adapters, surroundings(['router']))?.segments).toEqual([])
  })
})

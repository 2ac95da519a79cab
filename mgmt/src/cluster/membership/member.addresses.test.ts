import { expect, it } from 'vitest'
import type { GossipHost } from '../gossip/gossip.rules.ts'
import { endpointsOf, endpointsOfUnknownHosts } from './member.addresses.ts'

const member = (id: string, voter: boolean) => ({
  id,
  voter,
  addresses: [`192.0.2.${id}`],
  ports: { api: 1, store: 2379, storePeers: 2380, gossip: 4 },
})

it('a voter uses itself first, and hosts that do not vote start with different voters', () => {
  const members = ['1', '2', '3'].map(id => member(id, true))
  const others = Array.from({ length: 9 }, (_, index) => String(index + 10))
  const all = [...members, ...others.map(id => member(id, false))]
  expect(endpointsOf(all, '2').map(({ hostId }) => hostId)).toEqual(expect.arrayContaining(['1', '2', '3']))
  expect(endpointsOf(all, '2')[0]).toEqual({ hostId: '2', url: 'https://127.0.0.1:2379' })
  const firsts = others.map(id => endpointsOf(all, id)[0]?.hostId)
  for (const { id } of members) expect(firsts.filter(first => first === id).length).toBeGreaterThan(1)
})

it('hosts that were added while this one was off are found, and no others', () => {
  const alive = { isAlive: true, addresses: ['192.0.2.7'] }
  const heard = new Map<string, GossipHost>([
    ...['own', 'known', 'early', ''].map(id => [id, alive] as const),
    ['lost', { ...alive, isAlive: false }],
    ['late', { isAlive: true, addresses: ['2001:db8::4'], storePort: 5 }],
  ])
  expect(endpointsOfUnknownHosts([{ id: 'known' }], 'own', heard)).toEqual([
    { hostId: 'early', url: 'https://192.0.2.7:2379' },
    { hostId: 'late', url: 'https://[2001:db8::4]:5' },
  ])
})

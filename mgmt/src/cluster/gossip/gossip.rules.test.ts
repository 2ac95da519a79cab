import { describe, expect, it } from 'vitest'
import type { Member } from '../membership/member.store.ts'
import { endpointsToJoin, gossipHosts, hostsToCheck, locate } from './gossip.rules.ts'

const node = (hostId: string, isAlive: boolean, ...addresses: string[]) => ({ hostId, isAlive, addresses })
const member = (id: string, ...addresses: string[]) =>
  ({ id, addresses, ports: { api: 1, store: 2, storePeers: 3, gossip: 7946 } }) as Member

describe('a host that has changed its address', () => {
  const [old, present] = [node('bravo', false, '192.0.2.2'), node('bravo', true, '192.0.2.9')]

  it('is listed with its current one, in whatever order gossip reports them', () => {
    for (const nodes of [
      [old, present],
      [present, old],
    ])
      expect(gossipHosts(nodes).get('bravo')).toEqual({ isAlive: true, addresses: ['192.0.2.9'] })
  })

  it('is contacted at its current address first, and then at that of its record', () => {
    const record = member('bravo', '192.0.2.2')
    expect(locate(record, gossipHosts([old, present])).addresses).toEqual(['192.0.2.9', '192.0.2.2'])
    expect(locate(record, gossipHosts([old]))).toBe(record)
    expect(locate(record, new Map())).toBe(record)
  })
})

it('a host is checked when it appears, disappears or moves, and not otherwise', () => {
  const before = gossipHosts([node('alpha', true, 'a'), node('bravo', true, 'b'), node('charlie', true, 'c')])
  const now = gossipHosts([node('alpha', true, 'a'), node('bravo', false, 'b'), node('charlie', true, 'd')])
  expect(hostsToCheck(new Map(), before)).toEqual(['alpha', 'bravo', 'charlie'])
  expect(hostsToCheck(before, now)).toEqual(['bravo', 'charlie'])
  expect(hostsToCheck(now, now)).toEqual([])
})

it('members that gossip does not know are joined at their IPv4 addresses', () => {
  const members = [
    member('alpha', '192.0.2.1'),
    member('bravo', '192.0.2.2'),
    member('charlie', '2001:db8::3', '192.0.2.3'),
  ]
  const heard = gossipHosts([node('bravo', true, '192.0.2.2'), node('charlie', false, '192.0.2.3')])
  expect(endpointsToJoin(members, 'alpha', heard)).toEqual(['192.0.2.3:7946'])
})

import { expect, test } from 'vitest'
import type { ClusterMember } from '../../../../mgmt/api-types.ts'
import { failureOf, failureText, needsWitness } from './cluster-labels.ts'

const cluster = (count: number, voters: number, down: number[] = []) => ({
  members: Array.from(
    { length: count },
    (_, index) =>
      ({
        name: `host-${index + 1}`,
        voter: index < voters,
        status: down.includes(index + 1) ? 'unreachable' : 'online',
      }) as ClusterMember,
  ),
})

test("the effect of a host's failure depends on the number of voting hosts", () => {
  expect(failureText(cluster(1, 1))).toMatch(/Add hosts/)
  expect(failureText(cluster(2, 1))).toMatch(/^If host-1 fails, the cluster loses quorum/)
  expect(failureText(cluster(3, 3))).toMatch(/any one host/)
  expect(failureText(cluster(4, 3))).toMatch(/any one host/)
  expect(failureText(cluster(7, 5))).toMatch(/any 2 hosts/)
  expect(failureText(cluster(3, 2))).toMatch(/^If host-1 or host-2 fails.*fewer than three voting hosts/)
})

test.each<[number, number, number[], string]>([
  [3, 3, [2], 'host-2 is not responding. The cluster loses quorum if one more host fails.'],
  // After half a minute, a failed host is no longer reported as a voting one.
  [3, 2, [3], 'host-3 is not responding. The cluster loses quorum if one more host fails.'],
  [4, 3, [2], 'host-2 is not responding. The cluster loses quorum if host-1 or host-3 fails.'],
  [4, 3, [4], 'host-4 is not responding. One more host can fail without loss of quorum.'],
  [3, 3, [2, 3], 'host-2 and host-3 are not responding. The cluster has lost quorum and is read-only.'],
  [2, 1, [1], 'host-1 is not responding. The cluster has lost quorum and is read-only.'],
])('of %i hosts, %i vote, and %j are down', (count, voters, down, text) => {
  expect(failureText(cluster(count, voters, down))).toBe(text)
})

test('of five votes, those that have long been missing still count for quorum', () => {
  const members = cluster(5, 3, [4, 5]).members.map(each => ({ ...each, silentVoter: !each.voter }))
  expect(failureText({ members })).toMatch(/The cluster loses quorum if one more host fails/)
})

test('a witness is recommended to two hosts that run VMs', () => {
  expect([1, 2, 3].map(count => needsWitness(cluster(count, 1)))).toEqual([false, true, false])
  const members = cluster(2, 1).members.map(each => (each.voter ? each : { ...each, role: 'witness' as const }))
  expect(needsWitness({ members })).toBe(false)
})

test("the effect of each host's failure depends on the other hosts, and on the VMs there", () => {
  const members = ['a', 'b', 'c', 'd'].map(
    (id, index) => ({ id, name: id, voter: index < 3, status: 'online' }) as ClusterMember,
  )
  const [a, b, , d] = members as [ClusterMember, ClusterMember, ClusterMember, ClusterMember]
  expect(failureOf(a, { members }, { running: 2, restarted: 0 })).toBe('2 VMs stop')
  expect(failureOf(d, { members }, { running: 0, restarted: 0 })).toBe('No impact')
  const lost = { members: members.map(each => (each === b ? { ...b, status: 'unreachable' as const } : each)) }
  expect(failureOf(a, lost, { running: 1, restarted: 0 })).toBe(
    '1 VM stops. The cluster loses quorum and becomes read-only',
  )
  expect(failureOf(a, lost, { running: 0, restarted: 0 })).toBe('The cluster loses quorum and becomes read-only')
  expect(failureOf(d, lost, { running: 0, restarted: 0 })).toBe('No impact')
})

test('with high availability, VMs restart on other hosts while there is a majority', () => {
  const members = ['a', 'b', 'c'].map(id => ({ id, name: id, voter: true, status: 'online' }) as ClusterMember)
  const [a, b] = members as [ClusterMember, ClusterMember]
  const protection = members.map(({ id }) => ({ id, vms: 2 }))
  expect(failureOf(a, { members }, { running: 3, restarted: 2 }, protection)).toBe(
    '2 VMs restart on other hosts, 1 VM stops',
  )
  expect(failureOf(a, { members }, { running: 3, restarted: 0 }, protection)).toBe('3 VMs stop')
  const lost = { members: members.map(each => (each === b ? { ...b, status: 'unreachable' as const } : each)) }
  const text = '3 VMs stop. The cluster loses quorum and becomes read-only, and 2 protected VMs on c are paused'
  expect(failureOf(a, lost, { running: 3, restarted: 0 }, protection)).toBe(text)
})

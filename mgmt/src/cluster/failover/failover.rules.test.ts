import { expect, test } from 'vitest'
import {
  failedHosts,
  hasQuorumWithout,
  losesQuorum,
  type SeenLease,
  SIM_TIMES,
  TIMES,
  takeOverDelay,
  type Watch,
  watchLeases,
  wouldPause,
} from './failover.rules.ts'

const members = (voters: string) => [...'abcde'].map(id => ({ id, voter: voters.includes(id) }))

test.each([
  ['a', 'a', false],
  ['b', 'a', true],
  ['a', 'ab', false],
  ['a', 'abc', true],
  ['d', 'abc', true],
  ['a', 'abcde', true],
  // The records are not complete yet.
  ['a', '', true],
])('%s of the voters "%s" can be missing: %s', (host, voters, expected) => {
  expect(hasQuorumWithout(host, members(voters))).toBe(expected)
})

test.each([
  ['a', 'a', true],
  ['a', 'b', false],
  ['abc', 'a', false],
  ['abc', 'ab', true],
  ['abc', 'ade', false],
])('the voters "%s" lose their quorum without "%s": %s', (voters, down, expected) => {
  expect(losesQuorum(members(voters), [...down])).toBe(expected)
})

test('a voter that has failed does not count towards the quorum', () => {
  const all = members('abc').map(member => ({ ...member, isSilent: member.id === 'c' }))
  expect(losesQuorum(all, ['a'])).toBe(true)
})

const guard = { orderId: '', sentAt: 0, takeOverMs: 35_000, hasHardwareWatchdog: true, isUnattended: false }
const renewed = (hostId: string, second: number): SeenLease => ({ hostId, turn: `${hostId}${second}`, guard })

test.each([
  ['has just renewed its lease', {}, 2, true],
  ['is back after a long time, before the watch has seen it', { turn: 'new' }, 600, true],
  ['has been silent for a long time', {}, 600, false],
  ['has suspended self-fencing', { yields: false }, 2, false],
  ['has been powered off by another', { turn: 'new', fenced: true as const }, 2, false],
])('whether a planned downtime waits for a host that %s', (_, change, second, expected) => {
  const lease = { ...renewed('a', 0), yields: true }
  const watch = watchLeases(new Map(), { hostId: 'b', now: 0 }, [lease], TIMES)
  expect(wouldPause({ ...lease, ...change }, watch, second * 1000, TIMES)).toBe(expected)
})

/** The first second at which `b` takes over VMs, and of which hosts. It sees these leases at each second. */
function firstFailover(leasesAt: (second: number) => SeenLease[]): [number, ...string[]] | undefined {
  let watch: Watch = new Map()
  for (let second = 0; second < 600; second++) {
    const observer = { hostId: 'b', now: second * 1000 }
    watch = watchLeases(watch, observer, leasesAt(second), TIMES)
    const failed = failedHosts(watch, observer, TIMES)
    if (failed.length > 0) return [second, ...failed]
  }
  return undefined
}

test('a host has failed when its lease is unchanged for the time that it has published', () => {
  expect(firstFailover(second => [renewed('a', Math.min(second, 10)), renewed('b', second)])).toEqual([45, 'a'])
})

test('a host without a guard gets 130 seconds', () => {
  expect(firstFailover(second => [{ hostId: 'a', turn: 'last' }, renewed('b', second)])).toEqual([130, 'a'])
})

test('time without quorum does not count, but a leader election does', () => {
  const without = (from: number, to: number) => (second: number) => [
    renewed('b', second > from && second < to ? from : second),
    renewed('c', 0),
  ]
  expect(firstFailover(without(5, 300))).toEqual([335, 'c'])
  expect(firstFailover(without(1, 9))).toEqual([35, 'c'])
})

test('the first host with a live lease and a working service coordinates', () => {
  const leases = (isUnattended: boolean) => (second: number) => [
    { ...renewed('a', second), guard: { ...guard, isUnattended } },
    renewed('b', second),
    renewed('c', 0),
  ]
  expect([firstFailover(leases(false)), firstFailover(leases(true))]).toEqual([undefined, [35, 'c']])
})

test.each([TIMES, SIM_TIMES])('a host has paused its VMs before others start them', times => {
  // A VM may start just before that is forbidden, and a renewal may be lost.
  expect(times.startMs).toBeGreaterThan(2 * times.renewMs)
  expect(times.pauseMs).toBeGreaterThan(times.startMs)
  expect(times.unguarded.takeOverMs).toBeGreaterThan(times.pauseMs)
})

test('the wait for a host without a guard exceeds that for the slowest watchdog that the guard uses', () => {
  expect(takeOverDelay(90_000, TIMES)).toBeLessThan(TIMES.unguarded.takeOverMs)
})

test('a host that is fenced has failed at once, and no longer coordinates', () => {
  const first = (second: number) => ({ ...renewed('a', Math.min(second, 10)), fenced: second >= 18 })
  expect(firstFailover(second => [first(second), renewed('b', second)])).toEqual([18, 'a'])
})

import { expect, test } from 'vitest'
import {
  distributorOf,
  hasQuorumWithout,
  losesQuorum,
  SIM_TIMES,
  silenceOf,
  TIMES,
  type Watch,
  watchLeases,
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

/** Looks at the leases of `b` at these times, and renews the own one each time. */
function look(turns: readonly [at: number, turn: string][]): Watch {
  const leases = (turn: string, at: number) => [
    { hostId: 'a', turn: `a${at}` },
    { hostId: 'b', turn },
  ]
  const watch = turns.reduce<Watch | undefined>(
    (before, [at, turn]) => watchLeases(before, { sentAt: at, at }, leases(turn, at), TIMES),
    undefined,
  )
  return watch ?? expect.fail('no looks')
}
const every = (from: number, to: number, turn: string) =>
  Array.from({ length: (to - from) / 10_000 + 1 }, (_, index): [number, string] => [from + index * 10_000, turn])

test('a host is silent since its lease was first seen as it is', () => {
  expect(silenceOf(look([...every(0, 30_000, 'one'), ...every(40_000, 190_000, 'two')]), 'b')).toBe(150_000)
  expect(silenceOf(look([[0, 'one']]), 'b')).toBe(0)
  expect(silenceOf(look([[0, 'one']]), 'unknown')).toBe(0)
})

test('time in which this host was suspended, or had no majority, does not count', () => {
  const resumed = look([...every(0, 120_000, 'one'), [500_000, 'one'], ...every(510_000, 560_000, 'one')])
  expect(silenceOf(resumed, 'b')).toBe(60_000)
})

test('the first host that responds distributes the VMs', () => {
  expect(distributorOf(look(every(0, 200_000, 'one')), TIMES)).toBe('a')
  const watch = {
    at: 100_000,
    seen: new Map([
      ['a', { turn: '', since: 0 }],
      ['b', { turn: '', since: 90_000 }],
    ]),
  }
  expect(distributorOf(watch, TIMES)).toBe('b')
})

test.each([TIMES, SIM_TIMES])('a host has ended its VMs before others start them', times => {
  // A VM may start just before that is forbidden, and a renewal may be lost.
  expect(times.startMs).toBeGreaterThan(2 * times.renewMs)
  expect(times.endMs).toBeGreaterThan(times.startMs)
  expect(times.resetMs).toBeGreaterThan(times.endMs)
  expect(times.takeOverMs).toBeGreaterThan(times.resetMs)
})

test('a host whose guard has to be started again is reset before others start its VMs', () => {
  const watchdogMs = 30_000
  expect(TIMES.takeOverMs).toBeGreaterThan(TIMES.resetMs + watchdogMs + TIMES.renewMs)
})

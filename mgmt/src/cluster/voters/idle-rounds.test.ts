import { afterEach, expect, test, vi } from 'vitest'
import { idleRounds } from './idle-rounds.ts'

afterEach(() => vi.restoreAllMocks())

test('rounds are skipped for ten seconds after enough idle ones, but never after a change', () => {
  let now = 0
  vi.spyOn(performance, 'now').mockImplementation(() => now)
  const rounds = idleRounds()
  const quiet = { isQuiet: true, enough: 2 }
  rounds.record({ members: ['a', 'b'] }, quiet)
  expect(rounds.canSkip({ members: ['a', 'b'] })).toBe(false)
  rounds.record({ members: ['a', 'b'] }, quiet)
  expect(rounds.canSkip({ members: ['a', 'b'] })).toBe(true)
  expect(rounds.canSkip({ members: ['a'] })).toBe(false)
  now = 10_000
  expect(rounds.canSkip({ members: ['a', 'b'] })).toBe(false)
  // One is enough as long as nothing changes.
  rounds.record({ members: ['a', 'b'] }, quiet)
  expect(rounds.canSkip({ members: ['a', 'b'] })).toBe(true)
  rounds.record({ members: ['a'] }, quiet)
  expect(rounds.canSkip({ members: ['a'] })).toBe(false)
  rounds.record({ members: ['a'] }, quiet)
  rounds.record({ members: ['a'] }, { isQuiet: false, enough: 2 })
  expect(rounds.canSkip({ members: ['a'] })).toBe(false)
})

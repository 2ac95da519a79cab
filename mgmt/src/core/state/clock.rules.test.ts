import { expect, it } from 'vitest'
import { advance, firstState, recentJump } from './clock.rules.ts'

const DAY = 86_400_000
const proven = advance(firstState(0), 100 * DAY, 100 * DAY)

it('follows a clock that runs evenly, and catches up after the host was off', () => {
  expect(proven.trusted).toBe(100 * DAY)
  const booted = advance(proven, 102 * DAY)
  expect([booted.trusted, recentJump(booted)]).toEqual([100 * DAY, undefined])
  expect(advance(booted, 123 * DAY, 21 * DAY).trusted).toBe(123 * DAY)
})

it.each([undefined, 0])('reports a jump for a day, and follows it only after 30 (ran: %s)', ran => {
  const jumped = advance(proven, 500 * DAY, ran)
  expect([jumped.trusted, recentJump(jumped)]).toEqual([100 * DAY, 400 * DAY])
  const later = advance(advance(jumped, 500 * DAY), 529 * DAY, 29 * DAY)
  expect(later.trusted).toBeLessThan(132 * DAY)
  expect(recentJump(later)).toBeUndefined()
  expect(advance(later, 530 * DAY, DAY).trusted).toBe(530 * DAY)
})

it('loses no time to a clock that was behind', () => {
  expect(advance(advance(proven, 0), 100 * DAY, 1).trusted).toBe(100 * DAY)
})

import { expect, it } from 'vitest'
import { upkeepPlan } from './upkeep.plan.ts'

const MIB = 1024 * 1024
const of = (bytes: number, usedBytes: number, isFull = false) => ({
  bytes: bytes * MIB,
  usedBytes: usedBytes * MIB,
  isFull,
})

it('frees space when most of a large file is unused', () => {
  expect(upkeepPlan(of(60, 1), { limit: 2048 * MIB, keptBytes: 0 }, false)).toBeUndefined()
  expect(upkeepPlan(of(200, 120), { limit: 2048 * MIB, keptBytes: 0 }, false)).toBeUndefined()
  expect(upkeepPlan(of(200, 90), { limit: 2048 * MIB, keptBytes: 0 }, false)).toBe('defragment')
})

it('drops the history by its size, however much else the database has', () => {
  const sizes = { limit: 2048 * MIB, keptBytes: 500 * MIB }
  expect(upkeepPlan(of(750, 750), sizes, false)).toBeUndefined()
  expect(upkeepPlan(of(760, 760), sizes, false)).toBe('compact')
  expect(upkeepPlan(of(760, 760), sizes, true)).toBeUndefined()
})

it('frees less space too while changes are refused', () => {
  const sizes = { limit: 2048 * MIB, keptBytes: 800 * MIB }
  expect(upkeepPlan(of(1000, 800), sizes, false)).toBeUndefined()
  expect(upkeepPlan(of(1030, 800), sizes, false)).toBe('defragment')
})

it('empties a full database, then accepts changes again', () => {
  const limit = { limit: 100 * MIB, keptBytes: 0 }
  expect(upkeepPlan(of(101, 100, true), limit, false)).toBe('compact')
  expect(upkeepPlan(of(101, 20, true), limit, true)).toBe('defragment')
  expect(upkeepPlan(of(21, 20, true), limit, true)).toBe('clear')
  // Really full: nothing that a machine could do.
  expect(upkeepPlan(of(101, 101, true), limit, true)).toBeUndefined()
})

import { expect } from 'vitest'
import type { Figure } from './goals.ts'

/** For the tests that keep the bench working. They never check a figure against its goal: their computer may be busy. */
export function expectFigures(figures: readonly Figure[], count: number): void {
  expect(figures).toHaveLength(count)
  expect(figures.filter(({ value, note }) => !Number.isFinite(value) || /NaN|undefined/.test(note))).toEqual([])
}

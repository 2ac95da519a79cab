import { expect, it } from 'vitest'
import type { BinEntry } from './bin.kind.ts'
import { beyondLimits, MAX_ENTRIES, toFree } from './bin.rules.ts'

const entry = (id: string, projectId: string, bytes: number) =>
  ({ id, config: { projectId, usedBytes: { pool: bytes }, volumes: [{ sizeBytes: bytes }] } }) as unknown as BinEntry
const idsOf = (entries: BinEntry[]) => entries.map(({ id }) => id).join()

it('frees space with the oldest entries of the project that has the most', () => {
  const all = [entry('1', 'small', 30), entry('4', 'large', 40), entry('2', 'large', 0), entry('3', 'large', 50)]
  expect([1, 51, 91, 999].map(bytes => idsOf(toFree(all, 'pool', bytes)))).toEqual(['3', '3,4', '3,4,1', '3,4,1'])
  expect(toFree(all, 'other', 1)).toEqual([])
})

it('keeps no more of a project than its quota, but always the newest entry', () => {
  const own = [entry('1', 'a', 0), entry('2', 'a', 10), entry('3', 'a', 10), entry('4', 'a', 30)]
  expect([50, 40, 5].map(quota => idsOf(beyondLimits(own, quota)))).toEqual(['', '2', '2,3'])
  const many = Array.from({ length: MAX_ENTRIES + 2 }, (_, index) => entry(String(index), 'a', 0))
  expect(idsOf(beyondLimits(many, Infinity))).toBe('0,1')
})

import { expect, it } from 'vitest'
import { changedFields, merge } from './merge.ts'

it.each<[string, object, object, object, object]>([
  ['different fields', { a: 1, b: 1 }, { a: 2, b: 1 }, { a: 1, b: 3 }, { a: 2, b: 3 }],
  ['the same new value', { a: 1 }, { a: 2 }, { a: 2 }, { a: 2 }],
  ['nested fields', { x: { a: 1, b: 1 } }, { x: { a: 2, b: 1 } }, { x: { a: 1 } }, { x: { a: 2 } }],
  ['lists of names', { x: ['a', 'b'] }, { x: ['b', 'c'] }, { x: ['a', 'd'] }, { x: ['d', 'c'] }],
])('merges %s', (_, base, mine, theirs, merged) => {
  expect(merge(base, mine, theirs)).toStrictEqual({ merged, conflicts: [] })
})

it.each<[string, unknown, unknown, unknown]>([
  ['two new values', 1, 2, 3],
  ['a new amount and a new unit', { n: 512, unit: 'MiB' }, { n: 768, unit: 'MiB' }, { n: 512, unit: 'GiB' }],
  ['a reordered list', ['disk', 'cdrom'], ['cdrom', 'disk'], ['disk', 'cdrom', 'network']],
  ['a change to what was removed', { a: 1 }, { a: 2 }, null],
])('reports %s as a conflict, and still merges the rest', (_, base, mine, theirs) => {
  expect(merge({ x: base, y: 1 }, { x: mine, y: 1 }, { x: theirs, y: 2 })).toEqual({
    merged: { x: mine, y: 2 },
    conflicts: [{ path: ['x'], mine, theirs }],
  })
})

it('finds changed fields by their content', () => {
  expect(changedFields({ a: [1], b: 1 }, { a: [1], b: 2 })).toEqual({ b: 2 })
})

import { expect, test } from 'vitest'
import type { Snapshot } from '../../../../../mgmt/api-types.ts'
import { treeLines, treeRows } from './tree.ts'

const snapshot = (id: string, parentId: string | null): Snapshot => ({
  id,
  name: id,
  config: { description: '', parentId, memory: false, scheduled: false },
  state: { phase: 'ready', sizeBytes: 0, diskCount: 1 },
  createdAt: '2026-01-01T00:00:00Z',
  updatedAt: '2026-01-01T00:00:00Z',
})
const lines = (snapshots: Snapshot[], currentId: string | null) =>
  treeRows(snapshots, currentId).map(row => `${'  '.repeat(row.depth)}${row.snapshot?.id ?? 'now'}`)

test('a history without branches is not indented', () => {
  expect(lines([snapshot('a', null), snapshot('b', 'a'), snapshot('c', 'b')], 'c')).toEqual(['a', 'b', 'c', 'now'])
})

test('branches without the current state are indented below the snapshot that they started from', () => {
  const all = [snapshot('a', null), snapshot('b', 'a'), snapshot('c', 'b'), snapshot('d', 'a')]
  expect(lines(all, 'd')).toEqual(['a', '  b', '  c', 'd', 'now'])
  expect(lines(all, 'a')).toEqual(['a', '  b', '  c', '  d', 'now'])
})

test('the line to the current state passes a branch, and does not join it', () => {
  const rows = treeRows([snapshot('a', null), snapshot('b', 'a'), snapshot('c', 'b')], 'a')
  expect(treeLines(rows, 'a')).toEqual([
    { lanes: [], from: null, continues: true },
    { lanes: [true], from: 'left', continues: true },
    { lanes: [true], from: 'above', continues: false },
    { lanes: [], from: 'above', continues: false },
  ])
})

test('a VM that is not based on a snapshot any more shows them all, and the current state', () => {
  expect(lines([snapshot('a', null), snapshot('b', 'gone')], null)).toEqual(['a', 'b', 'now'])
  expect(lines([], null)).toEqual(['now'])
})

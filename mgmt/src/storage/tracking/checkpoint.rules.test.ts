import { expect, it } from 'vitest'
import { layersWithChanges } from './checkpoint.rules.ts'

const intact = { sizeBytes: 8, bitmaps: [{ name: 'c', isIntact: true }] }
const broken = { sizeBytes: 8, bitmaps: [{ name: 'c', isIntact: false }] }
const other = { sizeBytes: 8, bitmaps: [{ name: 'd', isIntact: true }] }

it.each([
  ['one file', [intact], 1],
  ['a live snapshot after the checkpoint, and one before it', [intact, intact, other], 2],
  ['no bitmap', [other], 0],
  ['a revert, or a snapshot while off', [other, intact], 0],
  ['a gap', [intact, other, intact], 0],
  ['a crash', [broken], 0],
  ['a crash before a snapshot', [intact, broken], 0],
  ['a resize', [{ ...intact, sizeBytes: 9 }, intact], 0],
])('counts the files with the changes since a checkpoint: %s', (_, chain, count) => {
  expect(layersWithChanges(chain, 'c', 8)).toEqual(chain.slice(0, count))
})

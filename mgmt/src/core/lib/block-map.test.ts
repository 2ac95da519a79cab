import { expect, it } from 'vitest'
import { BlockMap } from './block-map.ts'

it.each([
  [2 ** 22 + 512, 2 ** 18],
  [2 ** 46 + 512, 2 ** 27],
])('rounds outwards, and ends with a disk of %i bytes', (size, block) => {
  const map = new BlockMap(size).add([
    { offset: 8 * block - 1, length: 2 },
    { offset: size - 1, length: 100 * block },
  ])
  expect([...new BlockMap(size, map.encode()).ranges()]).toEqual([
    { offset: 7 * block, length: block },
    { offset: 8 * block, length: block },
    { offset: size - 512, length: 512 },
  ])
})

it('refuses a map that is truncated, or of another disk', () => {
  const encoded = new BlockMap(2 ** 30).encode()
  expect(() => new BlockMap(2 ** 30, encoded.slice(0, -4))).toThrow()
  expect(() => new BlockMap(2 ** 31, encoded)).toThrow('another size')
})

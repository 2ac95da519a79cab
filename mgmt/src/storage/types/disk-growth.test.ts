import { expect, it, vi } from 'vitest'
import { oncePerSize } from './disk-growth.ts'

it('each size of a disk is handled until that has succeeded', async () => {
  const sizes = { a: 1, b: 5 }
  const whenResized = oncePerSize(async path => sizes[path as 'a' | 'b'])
  const grow = vi.fn().mockRejectedValueOnce(new Error('busy'))
  await expect(whenResized('a', grow)).rejects.toThrow('busy')
  for (const path of ['a', 'a', 'b']) await whenResized(path, grow)
  sizes.a = 2
  for (const path of ['a', 'a', 'b']) await whenResized(path, grow)
  expect(grow.mock.calls.flat()).toEqual([1, 1, 5, 2])
})

import { expect, it } from 'vitest'
import { diskSizes } from './disk-growth.ts'

it('each size of a disk is new once', async () => {
  const sizes = new Map([['/dev/a', 1]])
  const { isNew } = diskSizes(async path => sizes.get(path) ?? 0)
  expect([await isNew('/dev/a'), await isNew('/dev/a'), await isNew('/dev/b')]).toEqual([true, false, true])
  sizes.set('/dev/a', 2)
  expect([await isNew('/dev/a'), await isNew('/dev/a')]).toEqual([true, false])
})

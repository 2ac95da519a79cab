import { expect, it } from 'vitest'
import { mapInSlices } from './in-slices.ts'

it('gives loops that run at the same time a turn of the event loop each', async () => {
  let turn = 0
  let timer = setImmediate(function count() {
    turn += 1
    timer = setImmediate(count)
  })
  const turnsOfLoop = () => mapInSlices([0, 1, 2, 3], 1, () => turn)
  const turns = await Promise.all([turnsOfLoop(), turnsOfLoop(), turnsOfLoop()])
  clearImmediate(timer)
  // The first slice of each runs at once.
  expect(new Set(turns.flatMap(each => each.slice(1))).size).toBe(9)
})

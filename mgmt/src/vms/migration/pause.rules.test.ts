import { expect, it } from 'vitest'
import { FIRST_PAUSE, longerPause } from './pause.rules.ts'

it('doubles the pause every few passes, one step at a time, up to a limit', () => {
  let pause = FIRST_PAUSE
  const allowed = [0, 1, 4, 5, 8, 9, 100, 101, 200, 300].map(pass => {
    pause = longerPause(pause, pass) ?? pause
    return pause.ms
  })
  expect(allowed).toEqual([300, 300, 300, 600, 600, 1_200, 2_400, 2_400, 4_800, 4_800])
})

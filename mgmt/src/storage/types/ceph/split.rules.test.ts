import { expect, it } from 'vitest'
import { verdictOf } from './split.rules.ts'

/** The OSDs 0 and 1 are on a, 2 and 3 on b. */
const verdict = (self: string, reached: string, states: string, quorum: string) =>
  verdictOf(
    self,
    ['a', 'b'].map(host => ({ hosts: [host], isReached: reached.includes(host) })),
    {
      quorum: [...quorum],
      osds: states.split(' ').map((state, id) => ({
        id,
        host: id < 2 ? 'a' : 'b',
        isIn: true,
        isUp: state === 'up',
        isHeld: state === 'held',
      })),
    },
  )
const NOTHING = { hold: [], release: [], isCutOff: false }

it('the side in the quorum continues, and the other one learns that', () => {
  expect(verdict('a', 'a', 'up up up up', 'aw').hold).toEqual([2, 3])
  expect(verdict('b', 'b', 'up up up up', 'aw')).toEqual(NOTHING)
  for (const host of ['b', 'diskless']) expect(verdict(host, 'b', 'up up held held', 'aw').isCutOff).toBe(true)
})

it('a side that has continued alone keeps the pool, whoever wins the election', () => {
  expect(verdict('a', 'a', 'up up down down', 'bw').hold).toEqual([2, 3])
  expect(verdict('b', 'b', 'up up held held', 'bw')).toEqual({ ...NOTHING, isCutOff: true })
})

it('no disks are taken down for a silent service, or by a side with a failed disk', () => {
  expect(verdict('a', 'a', 'up up up up', 'abw')).toEqual(NOTHING)
  expect(verdict('a', 'a', 'up down up up', 'aw')).toEqual(NOTHING)
})

it('disks are released when the sides meet again, or when no others are left', () => {
  expect(verdict('a', 'ab', 'up up held held', 'aw').release).toEqual([2, 3])
  expect(verdict('b', 'b', 'down down held held', 'bw').release).toEqual([2, 3])
  expect(verdict('diskless', 'ab', 'up up held held', 'aw')).toEqual(NOTHING)
})

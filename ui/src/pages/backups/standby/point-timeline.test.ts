import { expect, it } from 'vitest'
import { changesOver, mergePoints, snap } from './point-timeline.ts'

const listOf = (...seconds: number[]) => ({
  items: seconds.map(second => ({ at: new Date(second * 1000).toISOString(), changedBytes: second })),
})
const points = mergePoints([listOf(10, 40, 100), listOf(20, 50)])

it('begins when each standby has a point', () => {
  expect(points.map(({ timeMs }) => timeMs / 1000)).toEqual([20, 40, 50, 100])
})

it('moves to the next point with a key, and to the last one before the pointer', () => {
  expect([41, 39, 99].map(second => snap(points, 40_000, second * 1000) / 1000)).toEqual([50, 20, 50])
})

it('adds up the changes, also of a single point', () => {
  expect(changesOver(points, 2).map(({ bytes }) => bytes)).toEqual([110, 100])
  expect(changesOver(points.slice(0, 1), 2).map(({ bytes }) => bytes)).toEqual([20, 0])
})

import { expect, it } from 'vitest'
import { gridOf, rowOf } from './heat-map.rules.ts'

const NOW = 1_800_000_010

it('has steps at round times, no finer than the data of that age', () => {
  expect(gridOf(3600, NOW, NOW)).toEqual({ start: 1_800_000_060 - 3600, stepSeconds: 60, steps: 60 })
  expect(gridOf(3600, NOW - 86_400, NOW)).toMatchObject({ stepSeconds: 300, steps: 12 })
})

it('averages each step, and leaves gaps', () => {
  const [subject, grid] = [
    { id: 'a', name: 'a' },
    { start: 100, stepSeconds: 10, steps: 3 },
  ]
  const metrics = { timestamps: [95, 100, 105, 115, 125], series: { cpuPercent: [99, 10, 20, null, 45] } }
  expect(rowOf(subject, metrics, 'cpuPercent', grid)).toMatchObject({ average: 30, values: [15, null, 45] })
  expect(rowOf(subject, metrics, 'cpuWaitPercent', grid)).toBeUndefined()
})

it('fills all five minutes of an archived average, but not the outage after it', () => {
  const metrics = { timestamps: [300, 725, 730], series: { cpuPercent: [10, 20, 40] } }
  const row = rowOf({ id: 'a', name: 'a' }, metrics, 'cpuPercent', { start: 300, stepSeconds: 60, steps: 8 })
  expect(row?.values).toEqual([10, 10, 10, 10, 10, null, null, 30])
})

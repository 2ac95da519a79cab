import { expect, it } from 'vitest'
import { figure, HEADER, row } from '../bench/goals.ts'
import { COMPUTERS, METRICS, withMeasurement } from '../bench/readme.ts'

const ORDER = ['api', 'store', 'ui']
const measured = (part: string, what: string, value: number) =>
  row(part, figure({ key: what, what, goal: '≤ 2 s', unit: 's' }, value, { atMost: 2 }))
const page = (rows: string[], computers: string[]) =>
  ['# Bench', '', ...HEADER, ...rows, '', '## Method', ...COMPUTERS, ...computers, ''].join('\n')

const api = measured('api', 'GET', 1)
const store = measured('store', 'write', 3)
const ui = measured('ui', 'load', 1)

it('a partial run of the bench replaces the rows and the computer of its parts, and keeps the rest of the page', () => {
  const before = page([api, measured('store', 'retired', 1), ui], ['| old | api, store, ui |'])
  expect(withMeasurement(before, { computer: 'new', rows: [store] }, ORDER)).toBe(
    page([api, store, ui], ['| old | api, ui |', '| new | store |']),
  )
  expect(store).toBe('| store | write | 3 s | ≤ 2 s | **no** |  |')
})

it('a computer is no longer listed when all its parts have been measured again', () => {
  const before = page([api, store], ['| old | api |', '| new | store |'])
  expect(withMeasurement(before, { computer: 'new', rows: [api] }, ORDER)).toBe(
    page([api, store], ['| new | api, store |']),
  )
})

it('the success metrics go into their own table', () => {
  const metrics = (row: string) => [...METRICS, row, '', ''].join('\n')
  const before = metrics('| retired | 1 s | ≤ 2 s | yes |  |') + page([api], ['| old | api |'])
  const rows = [measured('success', 'Failover', 3)]
  expect(withMeasurement(before, { computer: 'new', rows }, ['success', ...ORDER])).toBe(
    metrics('| Failover | 3 s | ≤ 2 s | **no** |  |') + page([api], ['| new | success |', '| old | api |']),
  )
})

it('a page without the table is not overwritten', () => {
  expect(() => withMeasurement('# Bench\n', { computer: 'new', rows: [] }, [])).toThrow('has no table')
})

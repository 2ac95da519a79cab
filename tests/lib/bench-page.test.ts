import { expect, it } from 'vitest'
import { figure, HEADER, row } from '../bench/goals.ts'
import { withRows } from '../bench/readme.ts'

const measured = (part: string, what: string, value: number) =>
  row(part, figure({ key: what, what, goal: '≤ 2 s', unit: 's' }, value, { atMost: 2 }), '2026-01-01')
const page = (...rows: string[]) => ['# Bench', '', ...HEADER, ...rows, '', '## Notes', ''].join('\n')

it('a partial run of the bench replaces the rows of its parts, and keeps the rest of the page', () => {
  const [api, ui] = [measured('api', 'GET', 1), measured('ui', 'load', 1)]
  const store = measured('store', 'write', 3)
  const before = page(api, measured('store', 'retired', 1), ui)
  expect(withRows(before, [store], ['api', 'store', 'ui'])).toBe(page(api, store, ui))
  expect(store).toBe('| store | write | 3 s | ≤ 2 s | **no** |  | 2026-01-01 |')
})

it('a page without the table is not overwritten', () => {
  expect(() => withRows('# Bench\n', [], [])).toThrow('has no table')
})

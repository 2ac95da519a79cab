import { expect, it } from 'vitest'
import { type Column, columnsFor, compareValues, filterRows, searchText, sortRows } from './columns.ts'

type Vm = { name: string; state: string; cpus: number }
const columns: Column<Vm>[] = [
  { id: 'name', header: 'Name', value: vm => vm.name },
  { id: 'state', header: 'State', value: vm => vm.state },
  { id: 'cpus', header: 'CPUs', value: vm => vm.cpus, search: false },
]
const rows: Vm[] = [
  { name: 'web-2', state: 'running', cpus: 4 },
  { name: 'web-10', state: 'off', cpus: 2 },
  { name: 'DB', state: 'running', cpus: 8 },
]

it('finds rows in which every word occurs', () => {
  const names = (query: string) => filterRows(rows, searchText(columns), query).map(vm => vm.name)
  expect(names('')).toEqual(['web-2', 'web-10', 'DB'])
  expect(names('RUNNING web')).toEqual(['web-2'])
  expect(names('db')).toEqual(['DB'])
  expect(names('8')).toEqual([])
})

it('omits columns that do not fit into a narrow table', () => {
  const some: Column<Vm>[] = [...columns, { id: 'tags', header: 'Tags', width: '5rem', from: 'md' }]
  expect(columnsFor(some, 39)).toEqual(columns)
  expect(columnsFor(some, 40)).toEqual(some)
})

it('omits the least important columns before the names become too narrow', () => {
  const fixed = (id: string, from: 'sm' | 'md'): Column<Vm> => ({ id, header: id, width: '15rem', from })
  const some = [{ id: 'name', header: 'Name' }, fixed('a', 'md'), fixed('b', 'md'), fixed('c', 'sm')]
  const shown = (rem: number) => columnsFor(some, rem).map(({ id }) => id)
  expect([56, 55, 40].map(shown).map(String)).toEqual(['name,a,b,c', 'name,a,c', 'name,c'])
})

it('sorts text naturally, numbers by size and unknown values last', () => {
  expect(['web-10', 'web-2', 'DB'].toSorted(compareValues)).toEqual(['DB', 'web-2', 'web-10'])
  expect([10, 9, null, 1].toSorted(compareValues)).toEqual([1, 9, 10, null])
})

it('filters 10,000 rows within the 100 ms budget', () => {
  const many = Array.from({ length: 10_000 }, (_, i) => ({
    name: `vm-${i}`,
    state: i % 3 ? 'off' : 'running',
    cpus: 1,
  }))
  // Processor time, which other work on this machine hardly changes; the first runs are slower.
  const times = Array.from({ length: 5 }, () => {
    const begin = process.threadCpuUsage()
    expect(filterRows(many, searchText(columns), 'running vm-99')).toHaveLength(39)
    const { user, system } = process.threadCpuUsage(begin)
    return (user + system) / 1000
  })
  expect(Math.min(...times)).toBeLessThan(100)
})

it('sorts rows by one column in both directions, with unknown values last', () => {
  const some: Column<{ n: number | null }>[] = [{ id: 'n', header: 'N', value: row => row.n }]
  const list = [{ n: 2 }, { n: null }, { n: 3 }, { n: 1 }]
  expect(sortRows(list, some, { id: 'n', desc: false }).map(row => row.n)).toEqual([1, 2, 3, null])
  expect(sortRows(list, some, { id: 'n', desc: true }).map(row => row.n)).toEqual([3, 2, 1, null])
  expect(sortRows(list, some, { id: 'x', desc: true })).toBe(list)
})

import { expect, it } from 'vitest'
import type { Column } from './columns.ts'
import { csvOf } from './csv.ts'

type Row = [string, number | null]
const columns: Column<Row>[] = [
  { id: 'name', header: 'Name', value: ([name]) => name },
  { id: 'size', header: 'Size', unit: 'MiB', value: () => 0, exported: ([, size]) => size },
  { id: 'actions', header: '' },
]

it('writes numbers and addresses as they are, and keeps text from becoming a formula or a number', () => {
  const rows: Row[] = [
    ['=1+1', 512],
    ['a "b",\nc', null],
    ['007', 0],
    ['192.0.2.7', 1.5],
  ]
  expect(csvOf(rows, columns).split('\r\n')).toEqual([
    '\ufeff"Name","Size (MiB)"',
    `"'=1+1",512`,
    '"a ""b"",\nc",""',
    `"'007",0`,
    '192.0.2.7,1.5',
    '',
  ])
})

import { expect, it } from 'vitest'
import { LONG_LIST } from './listings.ts'
import { openCopy } from './replicated/copy.ts'
import { openSqliteStore } from './sqlite.ts'
import type { Operation } from './store.ts'

const key = (number: number) => `/vms/${String(number).padStart(3, '0')}`
const put = (number: number, value: unknown = { number }): Operation => ({ op: 'put', key: key(number), value })
const even = Array.from({ length: LONG_LIST + 2 }, (_, at) => 2 * at + 2)

async function filled(keepRevisions = 100) {
  const store = openSqliteStore(':memory:', { keepRevisions })
  await Promise.all(even.map(number => store.commit([put(number)])))
  const list = async () => (await store.list('/vms/')).entries
  /** A page is always read from the file. */
  const stored = async () => (await store.list('/vms/', { limit: 1_000 })).entries
  return { store, list, stored }
}

it('reads only the entries of a long list that have changed', async () => {
  const { store, list, stored } = await filled()
  const before = await list()
  const other: Operation = { op: 'put', key: '/volumes/1', value: 1 }
  await store.commit([put(1), put(5), put(999), put(8, 'changed'), { op: 'delete', key: key(10) }, other])
  await store.commit([put(7)])
  await store.commit([{ op: 'delete', key: key(7) }])
  const after = await list()
  expect(after).toEqual(await stored())
  expect(after.filter(entry => !before.includes(entry)).map(entry => entry.key)).toEqual([1, 5, 8, 999].map(key))
  expect(before).toHaveLength(even.length)
  await store.close()
})

it('shares nothing that a reader could change', async () => {
  const { store, list, stored } = await filled()
  Object.assign((await list()).reverse()[0]?.value as object, { number: 0 })
  expect(await list()).toEqual(await stored())
  await store.close()
})

it('reads all again when the history has a gap', async () => {
  const { store, list, stored } = await filled(2)
  await list()
  await store.commit([put(2, 'changed')])
  for (let round = 0; round < 5; round++) await store.commit([put(4, round)])
  expect(await list()).toEqual(await stored())
  await store.close()
})

it('follows the copy of a cluster, also when that is replaced at the same revision', () => {
  const copy = openCopy(':memory:', 100)
  const remote = (number: number, value: string, revision = 5) => ({
    key: key(number),
    value,
    revision,
    createRevision: 5,
  })
  const replace = (value: string, revision: number) =>
    copy.replace(
      { cluster: 1n, offset: 0 },
      even.map(number => remote(number, value)),
      revision,
    )
  const first = () => copy.list('/vms/', '', -1).entries[0]?.value
  replace('1', 5)
  expect(first()).toBe(1)
  copy.apply([remote(2, '2', 6)])
  expect(first()).toBe(2)
  replace('3', 6)
  expect(first()).toBe(3)
  copy.close()
})

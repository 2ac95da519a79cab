import { expect, it, vi } from 'vitest'
import { grouped } from './group-commit.ts'
import { openSqliteStore } from './sqlite.ts'

const put = (key: string, value: unknown) => [{ op: 'put' as const, key, value }]

it('runs requests that arrive together as one group, and others as the next one', async () => {
  const run = vi.fn((numbers: number[]) => numbers.map(number => ({ result: number * 2 })))
  const group = grouped(run)
  expect(await Promise.all([group.add(1), group.add(2)])).toEqual([2, 4])
  expect(await group.add(3)).toBe(6)
  const last = group.add(4)
  group.flush()
  expect(await last).toBe(8)
  expect(run.mock.calls).toEqual([[[1, 2]], [[3]], [[4]]])
})

it('rejects all requests of a group that fails as a whole', async () => {
  const group = grouped<number, number>(() => {
    throw new Error('the disk is full')
  })
  const results = await Promise.allSettled([group.add(1), group.add(2)])
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
})

it('a commit that fails does not affect the others of its group', async () => {
  const store = openSqliteStore(':memory:')
  const unreadable: unknown[] = []
  unreadable.push(unreadable)
  const [first, failed, refused, last] = await Promise.allSettled([
    store.commit(put('/a', 1)),
    store.commit([...put('/b', 1), ...put('/c', unreadable)]),
    store.commit(put('/a', 2), [{ key: '/a', revision: 0 }]),
    store.commit(put('/d', 1), [{ key: '/a', revision: 1 }]),
  ])
  expect(first).toMatchObject({ value: { ok: true, revision: 1 } })
  expect(failed.status).toBe('rejected')
  expect(refused).toMatchObject({ value: { ok: false, conflicts: ['/a'] } })
  expect(last).toMatchObject({ value: { ok: true, revision: 2 } })
  expect((await store.list('/')).entries.map(({ key }) => key)).toEqual(['/a', '/d'])
  await store.close()
})

it('runs a crowd in several groups, in its order, and all of them at a flush', async () => {
  const groups: number[][] = []
  const { add, flush } = grouped((requests: number[]) => {
    groups.push(requests)
    return requests.map(result => ({ result }))
  })
  const crowd = Array.from({ length: 600 }, (_, index) => index)
  expect(await Promise.all(crowd.map(add))).toEqual(crowd)
  const waiting = crowd.map(add)
  flush()
  expect(groups.map(({ length }) => length)).toEqual([250, 250, 100, 250, 250, 100])
  await Promise.all(waiting)
})

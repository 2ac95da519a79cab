import { expect, test } from 'vitest'
import { putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import type { Store } from '../../core/store/store.ts'
import { storedValue } from '../../testing/stored-values.ts'
import { finishRemovals, removeGoneHost, removeRecordsOf } from './removing.ts'

const NAS = '01890000-0000-7000-8000-0000000000a5'
const record = (kind: string, id: string, hostId: string, config: object = {}) => ({
  kind,
  id,
  isUnique: true,
  value: storedValue(kind, `name-${id}`, hostId, config),
})
const RECORDS = [
  ...['alpha', 'bravo', 'charlie'].map(id => ({ kind: 'members', id, isUnique: false, value: { name: id } })),
  record('pools', NAS, 'alpha', { shared: true }),
  record('volumes', 'on-nas', 'alpha', { poolId: NAS }),
  record('vms', 'mail', 'bravo'),
  // More than fits into one commit.
  ...Array.from({ length: 500 }, (_, index) => record('vms', `vm-${index}`, 'alpha')),
]

/** A cluster that stops to respond after some commits of a removal. */
async function interrupted(after: number, remove: (store: Store) => Promise<unknown>) {
  const store = openSqliteStore(':memory:')
  await store.commit(putsOf(RECORDS))
  let commits = 0
  const commit: Store['commit'] = async (...args) => {
    if (++commits > after) throw new Error('no quorum')
    return await store.commit(...args)
  }
  await expect(remove({ ...store, commit })).rejects.toThrow('no quorum')
  const left = async () =>
    recordsIn((await readShared(store)).entries).map(({ id, value }) => [id, (value as { hostId?: string }).hostId])
  const names = async () => (await store.list('/limiquantix/v1/names/')).entries.length
  return { store, left, names }
}

test.each([1, 2, 3, 4])('another host removes what is left of one that is gone, after %i commits', async after => {
  const { store, left, names } = await interrupted(after, store => removeGoneHost(store, 'alpha', 'bravo'))
  // It counts as removed at once, and there is a note of it.
  expect((await left()).filter(([id]) => id === 'alpha')).toHaveLength(1)
  await finishRemovals(store, 'charlie')
  const found = await left()
  expect(found).toContainEqual(['mail', 'bravo'])
  expect(found.map(([id]) => id).sort()).toEqual([NAS, 'bravo', 'charlie', 'mail', 'on-nas'])
  expect(found.filter(([, hostId]) => hostId === 'alpha')).toEqual([])
  expect(await names()).toBe(3)
  await store.close()
})

test('a leaving host is a member until all of its records are removed, so that it can be removed by another one', async () => {
  const { store, left } = await interrupted(1, store => removeRecordsOf(store, 'alpha'))
  expect(await left()).toContainEqual(['alpha', undefined])
  const { removed } = await removeGoneHost(store, 'alpha', 'bravo')
  expect(removed.length).toBeGreaterThan(100)
  expect((await left()).flat()).not.toContain('alpha')
  await store.close()
})

test('a host that has joined again keeps what it has brought', async () => {
  const { store, left } = await interrupted(2, store => removeGoneHost(store, 'alpha', 'bravo'))
  const again = [{ kind: 'members', id: 'alpha', isUnique: false, value: {} }, record('vms', 'vm-1', 'alpha')]
  await removeRecordsOf(store, 'alpha')
  await store.commit(putsOf(again))
  await finishRemovals(store, 'bravo')
  expect(await left()).toContainEqual(['vm-1', 'alpha'])
  expect((await left()).filter(([id]) => id === 'alpha')).toHaveLength(1)
  await store.close()
})

import { expect, it } from 'vitest'
import { newId } from '../core/lib/id.ts'
import { openHostDatabase } from '../core/store/host-database.ts'
import { turnsDuring } from '../testing/turns.ts'
import { chainStore, type Recorded } from './chain.store.ts'
import { type Filter, filterOf, matches, newestFirst } from './filter.rules.ts'
import { searchStore } from './search.store.ts'

const SLICE = 10
const host = { kind: 'hosts', id: newId(), name: 'alpha' }
const day = (number: number) => new Date(number * 86_400_000).toISOString()

/** Three a day, so that slices also end between entries of the same time. */
const entries = Array.from(
  { length: 95 },
  (_, at): Recorded => ({
    id: newId(),
    at: day(Math.floor(at / 3)),
    kind: 'audit',
    status: at % 7 ? 'succeeded' : 'failed',
    detail: 0,
    sentence: `Number ${at}`,
    message: null,
    user: `user-${at % 4}`,
    host,
    changes: [],
    objects: [{ kind: 'vms', id: newId(), name: at % 30 ? 'often' : 'seldom' }],
  }),
)
const db = openHostDatabase(':memory:')
for (const entry of entries) chainStore(db, host.id).append('changes', entry)
const search = searchStore(db, host.id, SLICE)
const filterWith = (more: Partial<Filter>) => ({ ...filterOf({ detail: 0, limit: 100 }, undefined), ...more })

it.each<Partial<Filter>>([
  {},
  { limit: 25 },
  { search: 'number 1' },
  { statuses: ['failed'], limit: 8 },
  { user: 'user-1', since: day(5), until: day(20) },
  { until: day(20), before: [day(10), entries[31]?.id ?? ''] },
  { until: day(10), before: [day(10), entries[31]?.id ?? ''] },
  { object: 'often', limit: 40 },
  { object: 'seldom', until: day(25) },
  { hostId: host.id },
])('finds across slices what matches %j', async more => {
  const filter = filterWith(more)
  const expected = entries.filter(entry => matches(entry, filter)).sort(newestFirst)
  const { links } = await search(filter)
  expect(links.map(({ body }) => JSON.parse(body))).toEqual(expected.slice(0, filter.limit))
})

it('examines one slice in each turn of the event loop, and no more than the page needs', async () => {
  const turnsFor = (more: Partial<Filter>) => turnsDuring(() => search(filterWith(more)))
  expect(await turnsFor({ search: 'nowhere' })).toBe(9)
  expect(await turnsFor({ hostId: newId() })).toBe(9)
  expect(await turnsFor({ limit: 15 })).toBe(1)
  expect(await turnsFor({ object: 'seldom' })).toBe(0)
})

import { expect, it } from 'vitest'
import { recordIndex } from './cached-records.ts'

it('an index follows the ids that records refer to', () => {
  const index = recordIndex((record: { id: string; uses: string[] }) => record.uses)
  const usersOf = (key: string) => index.of(key).map(({ id }) => id)
  index.onKeep({ id: 'web', uses: ['lan', 'lan', 'disk'] })
  index.onKeep({ id: 'db', uses: ['lan'] })
  index.onKeep({ id: 'web', uses: ['lan', 'dmz'] })
  expect(['lan', 'dmz', 'disk'].map(usersOf)).toEqual([['web', 'db'], ['web'], []])
  expect(index.of('lan')[0]?.uses).toEqual(['lan', 'dmz'])
  index.onForget({ id: 'web', uses: [] })
  expect(['lan', 'dmz'].map(usersOf)).toEqual([['db'], []])
})

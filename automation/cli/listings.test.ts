import { expect, it } from 'vitest'
import { table } from './format.ts'
import { ARRANGED } from './listings.ts'

it('lists the alerts that are present first, and says which they are', () => {
  const alerts = [
    { title: 'newest', endedAt: '2027-01-01T00:00:00.000Z', acknowledged: { by: 'ada' } },
    { title: 'newer', endedAt: null, acknowledged: { by: 'ada' } },
    { title: 'oldest', endedAt: null, acknowledged: null },
  ]
  const rows = table(ARRANGED.listAlerts?.(alerts as never) ?? [], ['title', 'status'], false)
  expect(rows.split('\n')).toEqual(['newer\tacknowledged', 'oldest\tactive', 'newest\tresolved'])
})

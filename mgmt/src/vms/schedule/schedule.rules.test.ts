import { expect, it } from 'vitest'
import { expiredSnapshots } from './schedule.rules.ts'

it('the newest scheduled snapshots are kept, and one taken while the clock was ahead counts as the oldest', () => {
  const taken = (hour: string, scheduled = true) => ({ createdAt: `2026-12-21T${hour}:00:00Z`, config: { scheduled } })
  const [first, second, byHand, ahead] = [taken('08'), taken('09'), taken('07', false), taken('20')]
  const now = Date.parse('2026-12-21T10:00:00Z')
  expect(expiredSnapshots([byHand, first, second, ahead], 2, now)).toEqual([ahead])
  expect(expiredSnapshots([byHand, first, second, ahead], 1, now)).toEqual([ahead, first])
  expect(expiredSnapshots([byHand, first], 1, now)).toEqual([])
})

import { expect, it } from 'vitest'
import type { Schedule } from '../../../mgmt/src/core/lib/schedule.schema.ts'
import { scheduleText } from './schedule.ts'

it('a schedule is described in words', () => {
  const text = (change: Partial<Schedule>) =>
    scheduleText({ every: 'day', time: '02:30', weekdays: ['sunday', 'friday'], timeZone: 'UTC', ...change })
  expect(text({})).toBe('Every day at 02:30 (UTC)')
  expect(text({ every: 'hour' })).toBe('Every hour at minute 30')
  expect(text({ every: 'week' })).toBe('Every Friday, Sunday at 02:30 (UTC)')
  expect(text({ every: 'once', date: '2026-12-31' })).toBe('On 2026-12-31 at 02:30 (UTC)')
})

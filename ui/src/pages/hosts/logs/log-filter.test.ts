import { expect, test } from 'vitest'
import { toLogFilter, toTimestamp, whyNotFollow } from './log-filter.ts'

const none = { unit: '', priority: '', boot: '', text: '', since: '', until: '' }

test('empty values are no filter, and are omitted', () => {
  expect(toLogFilter(none)).toEqual({})
  expect(toLogFilter({ ...none, priority: 'grave', since: 'soon' })).toEqual({})
  const all = { unit: ' a.service ', priority: '3', boot: 'previous', text: ' x', since: '2026-01-02T03:04', until: '' }
  expect(toLogFilter(all)).toEqual({
    unit: 'a.service',
    priority: 3,
    boot: 'previous',
    text: ' x',
    since: new Date('2026-01-02T03:04').toISOString(),
  })
  expect(toTimestamp('')).toBeUndefined()
})

test('a boot or a time range in the past has no new entries', () => {
  expect(whyNotFollow(none)).toBeNull()
  expect(whyNotFollow({ ...none, boot: 'current', since: '2026-01-02T03:04' })).toBeNull()
  expect(whyNotFollow({ ...none, boot: 'previous' })).toMatch(/this boot/)
  expect(whyNotFollow({ ...none, until: '2026-01-02T03:04' })).toMatch(/time range/)
})

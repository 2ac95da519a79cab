import { expect, it } from 'vitest'
import { formatAgo, formatDateTime } from './time.ts'

const now = Date.parse('2026-03-01T12:00:00Z')

it.each([
  ['2026-03-01T11:59:58Z', 'just now'],
  ['2026-03-01T11:59:30Z', '30 seconds ago'],
  ['2026-03-01T11:15:00Z', '45 minutes ago'],
  ['2026-02-28T12:00:00Z', 'yesterday'],
  ['2026-03-04T12:00:00Z', 'in 3 days'],
  ['not a time', '–'],
])('tells how far away %s is', (iso, text) => expect(formatAgo(iso, now)).toBe(text))

it('shows local time with seconds', () => {
  expect(formatDateTime('2026-03-01T12:00:00')).toBe('2026-03-01 12:00:00')
  expect(formatDateTime('nonsense')).toBe('–')
})

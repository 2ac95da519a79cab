import { expect, it } from 'vitest'
import { dueAround, isDue } from './schedule.rules.ts'
import { Schedule } from './schedule.schema.ts'

it.each([
  ['an hourly one', { every: 'hour', time: '00:15' }, '2026-12-21T10:14Z', '2026-12-21T09:15Z', '2026-12-21T10:15Z'],
  [
    'an hourly one where clocks differ by half an hour',
    { every: 'hour', time: '00:15', timeZone: 'Asia/Kolkata' },
    '2026-12-21T10:14Z',
    '2026-12-21T09:45Z',
    '2026-12-21T10:45Z',
  ],
  ['a daily one', { every: 'day', time: '02:00' }, '2026-12-21T02:00Z', '2026-12-21T02:00Z', '2026-12-22T02:00Z'],
  [
    'a daily one in a time zone',
    { every: 'day', time: '02:00', timeZone: 'Europe/Berlin' },
    '2026-12-21T00:30Z',
    '2026-12-20T01:00Z',
    '2026-12-21T01:00Z',
  ],
  [
    'one at a time that is left out in spring',
    { every: 'day', time: '02:30', timeZone: 'Europe/Berlin' },
    '2026-03-29T03:00Z',
    '2026-03-29T01:30Z',
    '2026-03-30T00:30Z',
  ],
  [
    'a weekly one, on its own day',
    { every: 'week', weekdays: ['monday'], time: '09:00' },
    '2026-12-21T08:59Z',
    '2026-12-14T09:00Z',
    '2026-12-21T09:00Z',
  ],
  [
    'a weekly one on several days',
    { every: 'week', weekdays: ['monday', 'friday'], time: '18:00' },
    '2026-12-22T12:00Z',
    '2026-12-21T18:00Z',
    '2026-12-25T18:00Z',
  ],
])('%s is due when its clock says so', (_, schedule, now, last, next) => {
  const due = dueAround(Schedule.parse(schedule), Date.parse(now))
  expect([due.last, due.next]).toEqual([Date.parse(last), Date.parse(next)])
})

it('one that runs once is due once', () => {
  const once = Schedule.parse({ every: 'once', date: '2026-12-24', time: '18:00', timeZone: 'Europe/Berlin' })
  const moment = Date.parse('2026-12-24T17:00Z')
  expect(dueAround(once, moment - 1)).toEqual({ last: Number.NEGATIVE_INFINITY, next: moment })
  expect(dueAround(once, moment)).toEqual({ last: moment, next: Number.POSITIVE_INFINITY })
  expect(Schedule.safeParse({ every: 'once' }).error?.issues[0]?.path).toEqual(['date'])
})

it('a missed time is made up for, unless it is too late', () => {
  const daily = Schedule.parse({ every: 'day', time: '02:00' })
  const [doneAt, now] = [Date.parse('2026-12-20T02:00Z'), Date.parse('2026-12-21T02:30Z')]
  expect(isDue(daily, { doneAt, now })).toBe(true)
  expect(isDue(daily, { doneAt, now, lateMs: 10 * 60_000 })).toBe(false)
  expect(isDue(daily, { doneAt: Date.parse('2026-12-21T02:00:10Z'), now })).toBe(false)
  expect(isDue(daily, { doneAt: now + 1, now })).toBe(false)
})

it.each([
  ['America/New_York', '2026-03-08', '02:30', '2026-03-08T07:30Z'],
  ['America/New_York', '2026-03-08', '03:30', '2026-03-08T07:30Z'],
  ['America/Los_Angeles', '2026-03-08', '06:00', '2026-03-08T13:00Z'],
  ['America/New_York', '2026-11-01', '01:30', '2026-11-01T05:30Z'],
  ['America/Santiago', '2026-09-06', '00:30', '2026-09-06T04:30Z'],
  ['Pacific/Auckland', '2026-09-27', '02:30', '2026-09-26T14:30Z'],
])('when clocks change in %s on %s, %s is at %s', (timeZone, date, time, moment) => {
  expect(dueAround(Schedule.parse({ every: 'once', date, time, timeZone }), 0).next).toBe(Date.parse(moment))
})

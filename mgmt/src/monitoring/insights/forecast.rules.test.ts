import { expect, it } from 'vitest'
import type { Pool } from '../../storage/storage.schema.ts'
import { bestForecasts, forecastOf, trendOf } from './forecast.rules.ts'

const [GIB, HOUR, DAY] = [1024 ** 3, 3600, 86_400]

const hourly = (hours: number, gibAt: (hour: number) => number | null) => {
  const all = Array.from({ length: hours }, (_, hour) => hour)
  const usedBytes = all.map(gibAt).map(gib => gib && gib * GIB)
  return trendOf({ timestamps: all.map(hour => hour * HOUR), series: { usedBytes } })
}
const pool = (freeGiB: number, status = 'online') =>
  ({ id: 'nas', name: 'nas', state: { status, usedBytes: GIB, availableBytes: freeGiB * GIB } }) as Pool

it('extends steady growth to the day on which the pool is full', () => {
  const trend = hourly(72, hour => 100 + hour)
  expect(forecastOf(pool(240), trend, 0)).toMatchObject({ status: 'filling', fullAt: '1970-01-11T00:00:00.000Z' })
  expect(forecastOf(pool(24 * 400), trend, 0)).toMatchObject({ status: 'stable', fullAt: null })
})

it('does not take a recent import for growth', () => {
  expect(hourly(336, hour => (hour < 290 ? 100 : 900)).growthBytesPerDay).toBe(0)
})

it('needs a day of measurements, without the time in which the host was off', () => {
  const trend = hourly(100, hour => (hour < 5 || hour > 94 ? 1 + hour : null))
  expect(forecastOf(pool(10), trend, 0)).toMatchObject({ status: 'unknown', historySeconds: 10 * HOUR })
  expect(forecastOf(pool(0), trend, 0).status).toBe('full')
})

it('takes the forecast for a shared pool from the host that reaches it and has the longest history', () => {
  const of = (days: number, status?: string) =>
    forecastOf(pool(10, status), { historySeconds: days * DAY, growthBytesPerDay: GIB }, 0)
  expect(bestForecasts([of(2), of(9), of(14, 'offline'), of(1)])).toEqual([of(9)])
})

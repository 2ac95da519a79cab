import { pino } from 'pino'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { type MetricsArchive, openMetricsArchive } from './archive.ts'
import { History } from './history.ts'

const SERIES = ['cpuPercent', 'diskReadOpsPerSecond', 'diskReadWaitMsPerSecond'] as const
const END = 1_766_000_400
const point = (cpuPercent: number, operations = 0, waited = 0) => ({
  cpuPercent,
  diskReadOpsPerSecond: operations,
  diskReadWaitMsPerSecond: waited,
})
let archive: MetricsArchive
let history: History<(typeof SERIES)[number]>

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: END * 1000 })
  archive = openMetricsArchive(':memory:', pino({ level: 'silent' }))
  history = new History(SERIES, archive)
})
afterEach(() => {
  archive.close()
  vi.useRealTimers()
})

test('the last hour is precise, a day has averages, and parts of it can be requested', () => {
  for (let time = END - 40_000; time <= END; time += 5) history.add(time, new Map([['a', point(time % 300)]]))
  const hour = history.read('a', 3600)
  expect(hour.timestamps).toHaveLength(720)
  expect(hour.timestamps.at(-1)).toBe(END)
  const day = history.read('a', 86_400)
  expect(day.timestamps.length).toBeGreaterThan(130)
  expect(day.series.cpuPercent?.[50]).toBeCloseTo(147.5)
  const part = history.read('a', 3600, END - 20_000)
  expect(part.timestamps.at(-1)).toBeLessThan(END - 20_000)
  expect(part.timestamps.length).toBeGreaterThan(10)
})

test('a VM that pauses has gaps at the times of the others', () => {
  const at = END - 15
  history.add(at, new Map([['a', point(1)]]))
  history.add(
    at + 5,
    new Map([
      ['a', point(2)],
      ['b', point(3)],
    ]),
  )
  history.add(at + 10, new Map([['b', point(4)]]))
  expect(history.read('a', 60).series.cpuPercent?.slice(-3)).toEqual([1, 2, null])
  expect(history.read('b', 60).series.cpuPercent?.slice(-3)).toEqual([null, 3, 4])
  history.forget('a')
  expect(history.read('a', 60).timestamps).toEqual([])
})

test('after a restart, the hour begins with what was written', () => {
  for (let time = END - 3000; time < END - 600; time += 5) history.add(time, new Map([['a', point(1)]]))
  const next = new History(SERIES, archive)
  for (let time = END - 300; time < END; time += 5) next.add(time, new Map([['a', point(2)]]))
  const { timestamps, series } = next.read('a', 3600)
  expect(timestamps[0]).toBe(END - 3000)
  expect(timestamps).toEqual(timestamps.toSorted((one, other) => one - other))
  expect(series.cpuPercent?.at(0)).toBe(1)
  expect(series.cpuPercent?.slice(-60).every(value => value === 2)).toBe(true)
})

test('latency is that of an average operation, however many there were at a time', () => {
  for (let time = END - 7200; time < END - 6900; time += 5) {
    history.add(time, new Map([['a', time < END - 7050 ? point(0, 1, 100) : point(0, 99, 99)]]))
  }
  const { series } = history.read('a', 86_400)
  expect(series.diskReadLatencyMs?.[0]).toBeCloseTo(1.99)
  expect(series).not.toHaveProperty('diskReadWaitMsPerSecond')
})

test('the hour of a VM that came from another host begins with what it had there', () => {
  for (let time = END - 3600; time <= END; time += 5) {
    history.add(time, new Map([['a', point(1)], ...(time < END - 1200 ? [] : [['b', point(3)] as const])]))
  }
  const averages = Buffer.from(new Float32Array(12 * SERIES.length).fill(2).buffer)
  archive.merge('b', SERIES.length, [{ span: 3600, start: END - (END % 3600) - 3600, averages }])
  const { timestamps, series } = history.read('b', 3600)
  expect(timestamps).toEqual([...new Set(timestamps)].toSorted((one, other) => one - other))
  expect(series.cpuPercent?.[0]).toBe(2)
  expect(series.cpuPercent?.slice(-241)).toEqual(Array(241).fill(3))
  history.release('b')
  expect(history.read('b', 3600).series.cpuPercent?.[0]).toBe(2)
})

test('the points of many VMs are added in slices, and appear together', () => {
  const points = new Map(Array.from({ length: 600 }, (_, at) => [`vm-${at}`, point(at)]))
  const last = (id: string) => history.read(id, 5).series.cpuPercent
  const between = Array.from(history.adding(END, points), () => last('vm-1'))
  expect([between, last('vm-1'), last('vm-599')]).toEqual([[[], []], [1], [599]])
})

import { describe, expect, test } from 'vitest'
import type { VmSample } from '../vm.driver.ts'
import { filled, pointSince, updateReadings } from './rates.ts'

const sample = (change: Partial<VmSample> = {}): VmSample => ({
  id: 'a',
  cpuTimeNs: 0,
  cpuWaitNs: 0,
  memoryUsedMiB: 100,
  residentMiB: null,
  memoryWaitMs: null,
  swapInBytes: null,
  diskFlushWaitMs: 0,
  disks: [],
  diskReadBytes: 0,
  diskWriteBytes: 0,
  diskReadOps: 0,
  diskWriteOps: 0,
  diskReadWaitMs: 0,
  diskWriteWaitMs: 0,
  netRxBytes: 0,
  netTxBytes: 0,
  ...change,
})

describe('rates', () => {
  const first = updateReadings({}, 0, sample({ cpuTimeNs: 1e9, diskReadBytes: 1e11 }))

  test('one of two CPUs busy for five seconds is 50 percent', () => {
    const now = sample({ cpuTimeNs: 6e9, diskReadBytes: 1e11 + 1000 })
    expect(pointSince(first, 5000, now, 2)).toMatchObject({ cpuPercent: 50, diskReadBytesPerSecond: 200 })
  })

  test('waiting is a share of the time, and unknown where the kernel does not count it', () => {
    const now = sample({ cpuTimeNs: 2e9, cpuWaitNs: 2e9, diskReadWaitMs: 1000, diskFlushWaitMs: 500 })
    const waits = { cpuWaitPercent: 20, diskWaitPercent: 30, memoryWaitPercent: Number.NaN }
    expect(pointSince(first, 5000, now, 2)).toMatchObject(waits)
  })

  test('a VM that was restarted has no rate at first', () => {
    const again = sample({ cpuTimeNs: 1e8 })
    expect(pointSince(first, 5000, again, 1)).toBeUndefined()
    expect(pointSince({}, 5000, again, 1)).toBeUndefined()
    expect(updateReadings(first, 5000, again).diskReadBytes).toEqual({ at: 5000, value: 0 })
  })

  test('a missing counter is a gap, and causes no jump when it returns', () => {
    const without = sample({ cpuTimeNs: 2e9, diskReadBytes: null, memoryUsedMiB: null })
    const gap = pointSince(first, 5000, without, 1)
    expect(gap).toMatchObject({ cpuPercent: 20, diskReadBytesPerSecond: Number.NaN, memoryUsedMiB: Number.NaN })
    const after = updateReadings(structuredClone(first), 5000, without)
    const point = pointSince(after, 10_000, sample({ cpuTimeNs: 2e9, diskReadBytes: 1e11 + 1000 }), 1)
    expect(point).toMatchObject({ cpuPercent: 0, diskReadBytesPerSecond: 100 })
    // The value shown as the current load does not flicker.
    expect(gap && point && filled(gap, point).diskReadBytesPerSecond).toBe(100)
  })

  test('a sum that decreased, because a disk was removed, is a gap too', () => {
    const now = sample({ cpuTimeNs: 2e9, diskReadBytes: 10 })
    expect(pointSince(first, 5000, now, 1)?.diskReadBytesPerSecond).toBeNaN()
  })
})

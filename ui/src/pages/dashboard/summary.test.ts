import { expect, it } from 'vitest'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { hostUsage, poolUsage } from './summary.ts'

// Only the fields that the summary reads.
const pool = (state: Pick<Pool['state'], 'status' | 'usedBytes' | 'capacityBytes'>) => ({ state }) as unknown as Pool

it('adds up the hosts that respond, CPUs by their threads', () => {
  const usage = hostUsage([
    { status: 'online', memoryBytes: 100, threads: 30, cpuPercent: 100, memoryUsedBytes: 50 },
    { status: 'online', memoryBytes: 300, threads: 10, cpuPercent: 0, memoryUsedBytes: 50 },
    { status: 'offline', memoryBytes: 900, threads: 90, cpuPercent: 9, memoryUsedBytes: 9 },
  ])
  expect(usage).toEqual({ cpu: { used: 30, total: 40, share: 0.75 }, memory: { used: 100, total: 400, share: 0.25 } })
})

it('works without pools and hosts', () => {
  expect(poolUsage([]).share).toBe(0)
  expect(hostUsage([]).memory.share).toBe(0)
  expect(poolUsage([pool({ status: 'online', usedBytes: 1, capacityBytes: 4 })]).share).toBe(0.25)
})

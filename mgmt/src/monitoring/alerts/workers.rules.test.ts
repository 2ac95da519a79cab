import { describe, expect, it } from 'vitest'
import type { WorkerState } from '../../core/workers/worker.schema.ts'
import { workerProblems } from './workers.rules.ts'

const host = { id: 'host', name: 'alpha' }
const minute = (count: number) => Date.UTC(2027, 0, 1, 12, count)

const failing = (first: number, last: number): WorkerState => ({
  name: 'usage-booking',
  title: 'Saving the usage of projects',
  status: 'failing',
  runs: 10,
  runningSince: null,
  lastSuccessAt: null,
  lastError: { at: new Date(minute(last)).toISOString(), message: 'refused' },
  failingSince: new Date(minute(first)).toISOString(),
  raisesAlert: true,
})

describe('the alert for background work', () => {
  it('is raised after five minutes, unless the feature has an alert of its own', () => {
    const worker = failing(0, 4)
    expect(workerProblems(host, [worker], { now: minute(4), readOnlyAt: 0 })).toEqual([])
    const times = { now: minute(5), readOnlyAt: 0 }
    expect(workerProblems(host, [worker], times)).toMatchObject([{ message: expect.stringContaining(worker.title) }])
    expect(workerProblems(host, [{ ...worker, raisesAlert: false }], times)).toEqual([])
  })

  it('is not raised without quorum', () => {
    expect(workerProblems(host, [failing(0, 20)], { now: minute(20), readOnlyAt: minute(20) })).toEqual([])
  })

  it('is not raised for work that has not been retried since quorum returned', () => {
    expect(workerProblems(host, [failing(0, 19)], { now: minute(30), readOnlyAt: minute(20) })).toEqual([])
  })

  it('is raised when work still fails five minutes after quorum has returned', () => {
    const readOnlyAt = minute(20)
    expect(workerProblems(host, [failing(0, 24)], { now: minute(24), readOnlyAt })).toEqual([])
    expect(workerProblems(host, [failing(0, 24)], { now: minute(25), readOnlyAt })).toHaveLength(1)
  })
})

import { expect, it } from 'vitest'
import { slowCommits } from './slow-commits.ts'

const bucket = (le: string, count: number) =>
  `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"} ${count.toExponential()}\n`

/** Counters of all and of slow commits, a minute apart. */
async function verdicts(...samples: [total: number, slow: number][]): Promise<boolean[]> {
  const found: boolean[] = []
  let metrics = ''
  const sample = slowCommits(
    async () => metrics,
    () => found.length * 60_000,
  )
  for (const [total, slow] of samples) {
    metrics = bucket('0.256', total - slow) + bucket('+Inf', total)
    found.push((await sample()) !== undefined)
  }
  return found
}

it('slow commits count for five minutes', async () => {
  expect(await verdicts([0, 0], ...Array(6).fill([100, 10]))).toEqual([false, true, true, true, true, true, false])
})

it('few slow commits, a small share, and those before a restart do not count', async () => {
  expect(await verdicts([0, 0], [9, 9], [1_000, 40])).not.toContain(true)
  expect(await verdicts([2_000_000, 0], [1_000, 10])).not.toContain(true)
})

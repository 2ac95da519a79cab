import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { exec } from '../../system/exec.ts'

/** The real guard and service in simulated time. With TRACE=1, the program prints what happens in a run. */
const PROGRAM = fileURLToPath(new URL('../../testing/simulation/failover/main.child.ts', import.meta.url))
const TIMEOUT_MS = 1_800_000
const RUNS = process.env.FULL === '1' ? '200' : '60'
const run = async (...args: string[]) =>
  (await exec(process.execPath, [PROGRAM, ...args], { timeoutMs: TIMEOUT_MS })).stdout

test('VMs fail over soon, and none is ended without need', { timeout: TIMEOUT_MS }, async () => {
  expect(await run('scenarios')).toMatch(/^[1-9]\d* runs, 0 failed/)
})

/** Always the same seeds, so that a failure is due to the current change. `make bench` runs 10,000. */
test('no VM runs twice, and each runs again in the end, whatever fails', { timeout: TIMEOUT_MS }, async () => {
  expect(await run('1', RUNS)).toMatch(new RegExp(`^${RUNS} runs, 0 failed`))
})

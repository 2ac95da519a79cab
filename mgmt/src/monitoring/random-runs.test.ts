import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { exec } from '../system/exec.ts'

const PROGRAM = fileURLToPath(new URL('../testing/simulation/alerts/main.child.ts', import.meta.url))
const TIMEOUT_MS = 600_000
const RUNS = process.env.FULL === '1' ? '200' : '20'

test('alerts, messages and the timeline agree with what happened to the hosts', { timeout: TIMEOUT_MS }, async () => {
  const { stdout } = await exec(process.execPath, [PROGRAM, '1', RUNS], { timeoutMs: TIMEOUT_MS })
  expect(stdout).toBe(`${RUNS} runs, 0 failed\n`)
})

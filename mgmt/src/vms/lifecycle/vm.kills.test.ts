import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { exec } from '../../system/exec.ts'

const RUNS = fileURLToPath(new URL('../../testing/kills/main.child.ts', import.meta.url))
const SEED = process.env.SEED ?? '10'
const KILLS = process.env.KILLS ?? (process.env.FULL === '1' ? '100' : '25')

/** `SEED=7` chooses other moments, and `KILLS=5000` makes it longer. */
test(`a service that is killed ${KILLS} times completes or undoes what it was doing, also if it restarts without quorum`, async () => {
  const { stdout } = await exec(process.execPath, [RUNS, SEED, KILLS], { timeoutMs: 10_800_000 })
  process.stdout.write(stdout)
  expect(stdout).toMatch(/ 0 failed/)
  expect(stdout).toMatch(/ [1-9]\d* commits refused/)
}, 10_800_000)

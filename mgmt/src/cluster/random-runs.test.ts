import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { exec } from '../system/exec.ts'

const RUNS = fileURLToPath(new URL('../testing/simulation/main.child.ts', import.meta.url))

/**
 * A run takes a tenth of a second. These are always the same, so that a failure is due to the current change;
 * `SEED=1000 RUNS=10000` searches for rare errors, and `SEED=7 RUNS=1` repeats one run.
 */
test.each([
  ['no VM is on two hosts and no acknowledged change is lost, whatever fails', 'membership'],
  ['in emergencies, no disk has two writers, no running VM is unlisted, and no decision is undone', 'emergencies'],
])(
  '%s',
  async (_, kind) => {
    const first = process.env.SEED ?? '1'
    const args = [RUNS, first, process.env.RUNS ?? '100', kind]
    const { stdout } = await exec(process.execPath, args, { timeoutMs: 10_800_000 })
    process.stdout.write(stdout)
    expect(stdout).toMatch(/ 0 failed/)
  },
  10_800_000,
)

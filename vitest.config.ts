import { defineConfig } from 'vitest/config'
import { labPool } from './tests/containers/lab/pool.ts'
import { LongestFirst } from './tests/lib/longest-first.ts'

/**
 * Four projects, run one by one by the scripts of package.json. `unit` and `repo` are quick and parallel. A file of `e2e`
 * or `system` drives one long-lived thing of its own (a browser with a service, an appliance). No retries.
 *
 * Two processors have more done with two of these: browser tests took 441 s instead of 561 s, and two emulated machines
 * of one processor each start sooner than one after the other (tests/system/machine.ts).
 */
const twoAtATime = { fileParallelism: true, maxWorkers: 2, isolate: true } as const

/**
 * A worker for each processor, though the image may be built beside them: many tests wait for programs that they start.
 * A busy computer takes long for that, so the deadlines are only there to end a test that hangs.
 */
const quick = {
  ...{ maxWorkers: '100%', isolate: false, testTimeout: 60_000, hookTimeout: 60_000 },
  expect: { poll: { timeout: 30_000 } },
} as const

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          name: 'unit',
          include: [
            '{mgmt,ui,kernel-config,image,installer,pxe}/**/*.test.{ts,tsx}',
            'tests/{lib,powercut}/**/*.test.ts',
          ],
          exclude: ['**/node_modules/**', '**/*.host.test.ts'],
          setupFiles: ['tests/lib/shared-modules.ts'],
          ...quick,
        },
      },
      {
        test: { name: 'repo', include: ['tests/repo/**/*.test.ts'], ...quick },
      },
      {
        test: { name: 'integration', include: ['tests/compatibility/**/*.test.ts'], ...quick },
      },
      {
        test: {
          name: 'e2e',
          include: ['tests/e2e/**/*.test.ts'],
          globalSetup: ['tests/e2e/setup.ts'],
          testTimeout: 60_000,
          hookTimeout: 120_000,
          ...twoAtATime,
        },
      },
      {
        test: {
          name: 'containers',
          include: ['tests/containers/*.test.ts'],
          globalSetup: ['tests/containers/lab/setup.ts'],
          pool: labPool,
          testTimeout: 600_000,
          hookTimeout: 600_000,
          ...twoAtATime,
        },
      },
      {
        test: {
          name: 'system',
          include: ['tests/system/**/*.test.ts'],
          globalSetup: ['tests/system/setup.ts'],
          setupFiles: ['tests/system/cleanup.ts'],
          testTimeout: 600_000,
          hookTimeout: 600_000,
          ...twoAtATime,
        },
      },
    ],
  },
})

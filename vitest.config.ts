import { availableParallelism, totalmem } from 'node:os'
import { defineConfig } from 'vitest/config'
import { labPool } from './tests/containers/lab/pool.ts'
import { componentsPlugin } from './tests/lib/components-plugin.ts'
import { BESIDE_SOURCES, integrationFiles, NOT_HERE } from './tests/lib/integration-files.ts'
import { LongestFirst } from './tests/lib/longest-first.ts'
import { inRepo } from './tests/lib/paths.ts'
import { recordUnhandled } from './tests/lib/unhandled-errors.ts'

/**
 * For files that drive something long-lived of their own: a browser with a service, or hosts. Two processors get more
 * done with two of them than with one. No retries.
 */
const twoAtATime = { fileParallelism: true, maxWorkers: 2, isolate: true } as const

/**
 * Two workers for each processor, because tests wait about as long as they compute. A busy computer makes them wait
 * much longer, so the deadlines are only there to end a test that hangs.
 */
const quick = {
  maxWorkers: Math.min(2 * availableParallelism(), 16),
  isolate: false,
  // There is no systemd to confine the programs that parse uploads; tests/containers/sandbox.test.ts covers that.
  env: { LIMIQUANTIX_SANDBOX: 'off' },
  testTimeout: 120_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 30_000 } },
} as const

/** Vitest's own default is one second, which a busy computer can spend on one request. */
const patient = { expect: { poll: { timeout: 60_000 } } } as const

const slowFiles = integrationFiles()

/** scripts/test.sh runs the projects one after the other; tests/README.md describes them. */
export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    globalSetup: ['tests/lib/suite/needs.ts'],
    onUnhandledError: error => recordUnhandled(process.env.TEST_RESULTS ?? inRepo('build/test-results'), error),
    projects: [
      {
        plugins: [componentsPlugin],
        test: {
          name: 'unit',
          include: BESIDE_SOURCES,
          exclude: [...NOT_HERE, ...slowFiles],
          setupFiles: ['tests/lib/shared-modules.ts'],
          ...quick,
        },
      },
      {
        test: { name: 'repo', include: ['tests/repo/**/*.test.ts'], ...quick },
      },
      {
        test: {
          name: 'integration',
          include: [...slowFiles, 'tests/compatibility/**/*.test.ts'],
          globalSetup: ['tests/lib/service-setup.ts'],
          setupFiles: ['tests/lib/shared-modules.ts'],
          ...quick,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['tests/e2e/**/*.test.ts'],
          globalSetup: ['tests/lib/service-setup.ts', 'tests/e2e/setup.ts'],
          testTimeout: 300_000,
          hookTimeout: 300_000,
          ...patient,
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
          // As long as a task may take.
          expect: { poll: { timeout: 180_000 } },
          // Much of their time is waiting for the product's timers. Three hosts with guests take up to 4 GiB.
          maxWorkers: Math.max(1, Math.min(2 * availableParallelism(), Math.floor(totalmem() / 2 ** 32))),
        },
      },
      {
        test: {
          name: 'kernel',
          env: { REQUEST_MS: '240000', OWN_KERNELS: '1' },
          include: ['tests/kernel/*.test.ts'],
          globalSetup: ['tests/kernel/lab/setup.ts'],
          setupFiles: ['tests/system/cleanup.ts'],
          pool: labPool,
          testTimeout: 1_200_000,
          hookTimeout: 1_200_000,
          expect: { poll: { timeout: 300_000, interval: 1_000 } },
          maxWorkers: 1,
        },
      },
      {
        test: {
          name: 'system',
          // On a busy machine, an emulated host needs more than a minute for its setup.
          env: { REQUEST_MS: '240000' },
          include: ['tests/system/**/*.test.ts'],
          globalSetup: ['tests/system/setup.ts'],
          setupFiles: ['tests/system/cleanup.ts'],
          testTimeout: 600_000,
          hookTimeout: 600_000,
          ...patient,
          ...twoAtATime,
        },
      },
    ],
  },
})

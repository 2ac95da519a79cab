import { rmSync } from 'node:fs'
import type { RunnerTestSuite } from 'vitest'
import { afterAll, afterEach, expect } from 'vitest'
import { hasFailed } from '../lib/artifacts.ts'
import { newDenials } from './denials.ts'
import { machineDirectories } from './machine.ts'

afterEach(async () => expect(await newDenials(), 'what AppArmor has denied').toEqual([]))

/**
 * After each file: deletes the disks of its machines, some gigabytes each, unless they are needed to understand a
 * failure.
 */
// biome-ignore lint/correctness/noEmptyPattern: vitest gives the suite second, and demands a pattern for the first
afterAll(({}, suite) => {
  if (process.env.KEEP !== '1' && !hasFailed(suite as RunnerTestSuite))
    for (const directory of machineDirectories) rmSync(directory, { recursive: true, force: true })
})

import { existsSync, rmSync } from 'node:fs'
import type { RunnerTestSuite } from 'vitest'
import { afterAll, afterEach, expect } from 'vitest'
import { hasFailed, saveArtifact } from '../lib/artifacts.ts'
import { until } from '../lib/wait.ts'
import { newDenials } from './denials.ts'
import { machineDirectories } from './machine.ts'

const PAUSE_MS = 3_600_000

/** With PAUSE=1, the hosts stay as a failed test left them, until its file `paused` is deleted. */
afterEach(async ({ task }) => {
  if (process.env.PAUSE !== '1' || task.result?.state !== 'fail') return
  const errors = task.result.errors?.map(({ stack, message }) => stack ?? message) ?? []
  const path = saveArtifact('paused', [task.name, ...errors].join('\n'))
  console.log(`Paused. Delete ${path} to continue.`)
  await until('the pause ends', () => !existsSync(path), { deadlineMs: PAUSE_MS, everyMs: 1_000 })
}, PAUSE_MS)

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

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { exec } from './exec.ts'

afterEach(() => {
  vi.useRealTimers()
})

it('does not wait forever for the children of a program', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-exec-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  // The shell exits at once; its child keeps the output open until the test has ended.
  const script = '(echo started; for _ in $(seq 300); do [ -e "$0" ] || exit; sleep 1; done) &'
  const started = Promise.withResolvers()
  const options = { timeoutMs: 1_000, onStdout: started.resolve }
  const failure = exec('/bin/sh', ['-c', script, directory], options).catch((reason: unknown) => reason)
  await started.promise
  vi.advanceTimersByTime(1_000)
  vi.advanceTimersByTime(10_000)
  expect(await failure).toMatchObject({ name: 'ExecError', timedOut: true })
})

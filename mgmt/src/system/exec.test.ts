import { mkdtemp, readFile, rm } from 'node:fs/promises'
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

it('a program with a stall limit runs for as long as it works, and no longer', async () => {
  // The shell itself writes for three times the limit, and then waits.
  const script = 'for _ in $(seq 30); do echo .; sleep 0.2; done; echo done; exec sleep 100'
  let output = ''
  const onStdout = (chunk: Buffer) => {
    output += chunk
  }
  const failure = await exec('/bin/sh', ['-c', script], { stallMs: 2_000, onStdout }).catch(error => error)
  expect(failure).toMatchObject({ timedOut: true, message: expect.stringContaining('stopped making progress') })
  expect(output).toContain('done')
}, 60_000)

it('a program is suspended while it has read more than its limit allows', async () => {
  const allowed = Promise.withResolvers<void>()
  const ending = new AbortController()
  const pid = Promise.withResolvers<Buffer>()
  // The limit must not strike before the shell has printed its id.
  let pacing = Promise.resolve()
  const readLimit = { bytesPerSecond: () => 1, pace: () => pacing }
  const options = { readLimit, signal: ending.signal, onStdout: pid.resolve }
  const running = exec('/bin/sh', ['-c', 'echo $$; exec sleep 100'], options).catch(() => {})
  const stat = `/proc/${Number(await pid.promise)}/stat`
  pacing = allowed.promise
  const isSuspended = async () => /\) T /.test(await readFile(stat, 'utf8'))
  await expect.poll(isSuspended, { timeout: 20_000 }).toBe(true)
  allowed.resolve()
  await expect.poll(isSuspended, { timeout: 20_000 }).toBe(false)
  ending.abort()
  await running
}, 60_000)

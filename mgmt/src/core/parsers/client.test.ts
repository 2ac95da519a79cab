import { globSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { start } from '../../system/exec.ts'
import { openProcess } from './channel.ts'
import { createParsers } from './client.ts'
import type { Parser, ReadPart } from './parser.ts'
import { faulty } from './parsers.child.ts'

const SOURCES = join(import.meta.dirname, '../..')

function parsersOf(script = join(import.meta.dirname, 'parsers.child.ts'), { idleMs = 60_000, replyMs = 60_000 } = {}) {
  const finished = new AbortController()
  onTestFinished(() => finished.abort())
  const launch = (signal: AbortSignal) =>
    start(process.execPath, [script], { signal: AbortSignal.any([signal, finished.signal]) })
  const parsers = createParsers(() => openProcess(launch, { startMs: 100_000, replyMs }), idleMs)
  const ask = (action: string, read?: ReadPart) => parsers.run(faulty, action, { caller: 'ada', ...(read && { read }) })
  return { parsers, ask }
}

it('keeps a process after a refusal, and gives each group its own', async () => {
  const { parsers, ask } = parsersOf()
  const pid = await ask('pid')
  await expect(ask('refuse')).rejects.toMatchObject({ code: 'verification_failed', message: 'This file is damaged.' })
  expect(await ask('pid')).toBe(pid)
  expect(await parsers.run({ ...faulty, group: 'logins' }, 'pid', { caller: 'ada' })).not.toBe(pid)
})

it('ends a process that is idle', async () => {
  const pid = await parsersOf(undefined, { idleMs: 10 }).ask('pid')
  await expect.poll(() => Promise.try(() => process.kill(pid, 0)).catch(() => false)).toBe(false)
})

it.each(['exit', 'hang', 'lie', 'pose'])('fails only the request on which the process chooses to %s', async action => {
  const { ask } = parsersOf(undefined, { replyMs: 5_000 })
  const next = Promise.allSettled([ask(action), ask('pid')])
  expect(await next).toMatchObject([{ reason: { code: 'unavailable' } }, { value: expect.any(Number) }])
})

it('reads the parts of a file that a parser asks for, and passes on a failure to read', async () => {
  const { ask } = parsersOf()
  const file = Buffer.of(3, 0, 0, 0, 0, 0)
  expect(await ask('read', async (position, length) => file.subarray(position, position + length))).toBe(3)
  await expect(ask('read', () => Promise.reject(new Error('the pool is offline')))).rejects.toThrow('offline')
})

it("the service's process has every parser", async () => {
  const { parsers } = parsersOf(join(SOURCES, 'parsers.main.ts'))
  const modules = await Promise.all(globSync(join(SOURCES, '**/*.parser.ts')).map(path => import(path)))
  const exported = modules.flatMap(module => Object.values<object>(module))
  const all = exported.flatMap(each => ('parse' in each ? each : Object.values(each))) as Parser<null, unknown>[]
  expect(all.length).toBeGreaterThan(10)
  for (const parser of all) {
    const options = { caller: 'ada', read: async () => new Uint8Array() }
    const outcome = await parsers.run({ ...parser, group: 'files' }, null, options).catch(error => error.cause)
    expect(String(outcome), parser.name).not.toMatch(/there is no parser|has ended/)
  }
})

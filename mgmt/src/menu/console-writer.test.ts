import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { testWorkers } from '../testing/core.ts'
import type { ConsoleFacts } from './console-text.ts'
import { startConsoleWriter } from './console-writer.ts'

async function writer(options: { usageMs?: number; blocked?: boolean } = {}) {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-console-'))
  const path = join(directory, 'run', 'console.txt')
  if (options.blocked) await writeFile(join(directory, 'run'), 'a file where a directory has to be')
  const workers = testWorkers()
  const facts: ConsoleFacts = {
    version: '1',
    hostName: 'alpha',
    live: false,
    state: 'ready',
    mirror: 'none',
    rolledBack: undefined,
    addresses: [],
    port: 443,
    fingerprint: 'AA:BB',
    setupCode: 'CODE',
    cpuPercent: 1,
    memoryUsedBytes: 0,
    memoryBytes: 2 ** 30,
  }
  const console = startConsoleWriter({ ...options, path, facts: () => facts, workers, intervalMs: 3_600_000 })
  onTestFinished(async () => {
    await console.close()
    await rm(directory, { recursive: true })
  })
  await console.refresh()
  return { console, facts, path, workers, text: () => readFile(path, 'utf8') }
}

test('changes are on the screen after a refresh', async () => {
  const { console, facts, text } = await writer()
  expect(await text()).toContain('Setup code: CODE')
  facts.addresses = ['10.0.2.15']
  facts.setupCode = undefined
  await console.refresh()
  expect(await text()).toContain('Address: https://10.0.2.15')
  expect(await text()).not.toContain('CODE')
})

test('the file is replaced atomically, and readable by root only', async () => {
  const { console, facts, path } = await writer()
  const before = await stat(path)
  facts.hostName = 'bravo'
  await console.refresh()
  const after = await stat(path)
  expect(after.ino).not.toBe(before.ino)
  expect(after.mode & 0o777).toBe(0o600)
  expect(await readdir(join(path, '..'))).toEqual(['console.txt'])
})

test('CPU and memory alone do not cause every write', async () => {
  const { console, facts, path } = await writer()
  const before = await stat(path)
  facts.cpuPercent = 50
  await console.refresh()
  expect((await stat(path)).ino).toBe(before.ino)
})

test('CPU and memory are updated regularly', async () => {
  const { console, facts, text } = await writer({ usageMs: 0 })
  facts.cpuPercent = 50
  await console.refresh()
  expect(await text()).toContain('CPU 50 %')
})

test('when the service ends, the screen says that it is not running', async () => {
  const { console, text } = await writer()
  await console.close()
  expect(await text()).toContain('State: not running')
})

test('a file that cannot be written is reported by its worker', async () => {
  const { console, workers } = await writer({ blocked: true })
  await console.refresh()
  expect(workers.states()).toMatchObject([{ status: 'failing' }])
})

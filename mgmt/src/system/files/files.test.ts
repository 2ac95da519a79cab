import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { replaceFile } from './files.ts'

it('overlapping replacements of a file succeed in their order, even after one has failed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-files-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const path = join(directory, 'heartbeat')
  const results = await Promise.allSettled([
    replaceFile(path, 'a long first line'),
    replaceFile(path, 'an invalid mode', -1),
    replaceFile(path, 'second'),
    replaceFile(path, 'last'),
  ])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'fulfilled'])
  expect([await readdir(directory), await readFile(path, 'utf8')]).toEqual([['heartbeat'], 'last'])
})

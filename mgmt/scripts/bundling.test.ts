import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { expect, it, onTestFinished } from 'vitest'
import { escapeToAscii } from './bundling.ts'

it('a script means the same when the executable reads it as Latin-1', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-bundling-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const script = join(directory, 'script.cjs')
  await writeFile(script, `// ≥\ntext.replace(/ ?[-–] ?/, '-').replace(/[’😀]/gu, '')`)
  await escapeToAscii(script)
  expect(runInNewContext(await readFile(script, 'latin1'), { text: '10 – 20’😀' })).toBe('10-20')
})

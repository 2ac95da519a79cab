import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { oomKills } from './oom-kills.ts'

it('names one VM for each kill since its start, until it starts again', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-oom-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  let count = 3
  const kills = oomKills(() => count, directory)
  await kills.killedAt('other', 'running')
  count++
  for (const id of ['early', 'killed', 'crashed']) await kills.killedAt(id, 'running')
  expect(await kills.killedAt('early', 'crashed')).toBeUndefined()
  count++
  // The kernel has counted it, and QEMU is still exiting.
  kills.sample()
  expect([await kills.killedAt('killed', 'crashed'), await kills.killedAt('crashed', 'crashed')]).toEqual([
    expect.any(Number),
    undefined,
  ])

  const afterRestart = oomKills(() => count, directory)
  expect(await afterRestart.killedAt('killed', 'crashed')).toBeDefined()
  await afterRestart.killedAt('killed', 'running')
  expect(await afterRestart.killedAt('killed', 'crashed')).toBeUndefined()
})

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { isEnding, mayRunDomains, removeSeed, writeSeed } from './libvirt-files.ts'

it('detects by the files of their processes whether domains may be running', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-domains-'))
  try {
    await writeFile(join(directory, 'autostarted'), '')
    expect(await mayRunDomains(directory)).toBe(false)
    await writeFile(join(directory, 'web.pid'), '1')
    expect(await mayRunDomains(directory)).toBe(true)
    expect(await mayRunDomains(join(directory, 'missing'))).toBe(true)
  } finally {
    await rm(directory, { recursive: true })
  }
})

it('tells a process that works from one that is killed, but still listed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-domains-'))
  // Its parent never collects it.
  const parent = spawn('sh', ['-c', 'sleep 60 & echo $!; exec sleep 60'])
  onTestFinished(async () => {
    parent.kill()
    await rm(directory, { recursive: true })
  })
  const pid = Number(String((await once(parent.stdout, 'data'))[0]))
  await writeFile(join(directory, 'web.pid'), `${pid}`)
  expect(await isEnding('web', directory)).toBe(false)
  process.kill(pid, 'SIGKILL')
  expect([await isEnding('web', directory), await isEnding('gone', directory)]).toEqual([true, true])
})

it('removes a medium with its secrets, also one that was being written when the service was killed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-seeds-'))
  try {
    const path = join(directory, 'web.iso')
    await writeSeed(path, Buffer.from('settings'))
    expect(await readdir(directory)).toEqual(['web.iso'])
    await writeFile(`${path}.new`, 'half')
    await removeSeed(path)
    expect(await readdir(directory)).toEqual([])
    await removeSeed(path)
  } finally {
    await rm(directory, { recursive: true })
  }
})

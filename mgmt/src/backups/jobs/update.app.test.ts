import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { testApp } from '../../testing/app.ts'
import { backupSite } from '../../testing/backups/site.ts'
import { backupStore } from '../backup.store.ts'

it('includes the settings in the jobs that an update finds, and keeps a later choice', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-jobs-'))
  onTestFinished(() => rm(directory, { recursive: true, force: true }))
  const site = await backupSite('alpha', undefined, { directory })
  const job = { name: 'all', backupTargetId: 'vault', allVms: true, schedule: { every: 'once', date: '2099-01-01' } }
  await site.send('POST', '/backup-jobs', { ...job, includeSettings: false })
  await site.close()

  const afterStartAt = async (level: number) => {
    const t = await testApp({
      directory,
      host: 'alpha',
      prepare: (_, { core }) => vi.spyOn(core.level, 'current').mockReturnValue(level),
    })
    await t.deps.features.backups.service.tick()
    const jobs = await backupStore(t.deps.core).jobs.list()
    await t.close()
    return jobs.map(({ config }) => config.includeSettings)
  }
  expect(await afterStartAt(5)).toEqual([false])
  expect(await afterStartAt(4)).toEqual([true])
}, 60_000)

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { apiClient, setLevel } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'

const NAMES = ['a', 'b', 'c']
const SOON = { timeout: 60_000 }

test('after an update, an overcommitted host gets a limit at which all its VMs start again', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-first-limit-'))
  const before = await testApp({ host: 'alpha', directory })
  await before.logIn()
  const admin = await before.token('administrator')
  for (const name of NAMES) await apiClient(before, admin).createVm({ name, memoryMiB: 50 * 1024, autostart: true })
  await before.close()

  const after = await testApp({ host: 'alpha', directory, prepare: (_, deps) => setLevel({ deps } as TestApp, 4) })
  onTestFinished(async () => {
    await after.close()
    await rm(directory, { recursive: true })
  })
  const api = apiClient(after, admin)
  // The guests leave most of their memory unused.
  const { driver } = after.deps.features.vms.service.backups.context
  vi.spyOn(driver, 'hostMemory').mockResolvedValue({ totalMiB: 128 * 1024, availableMiB: 100 * 1024 })
  await expect.poll(async () => (await api.get('/settings/memory')).limitPercent, SOON).toBe(130)
  for (const name of NAMES) {
    if ((await api.get(`/vms/${name}`)).state.power !== 'off')
      await api.completed(api.send('POST', `/vms/${name}/actions/stop`))
    await api.completed(api.send('POST', `/vms/${name}/actions/start`))
  }
  const more = { name: 'more', hostId: 'alpha', memoryMiB: 50 * 1024, start: true }
  expect((await api.send('POST', '/vms?dryRun=true', more)).json().details).toMatchObject({ exceedsMemoryLimit: true })
}, 180_000)

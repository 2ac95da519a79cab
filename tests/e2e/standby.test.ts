import { beforeAll, expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, host: 'alpha', seed: 0 })
const SOON = { timeout: 30_000 }

const done = async (path: string, body?: object) => await taskDone(at.api, await at.api.post(`/api/v1${path}`, body))
const click = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).click()
const field = (label: string) => at.visitor.page.getByLabel(label, { exact: true })
const choose = async (of: string, name: string) => {
  await click(`Actions for ${of}`)
  await at.visitor.page.getByRole('menuitem', { name, exact: true }).click()
}
const dialogClosed = () => at.visitor.page.getByRole('dialog').waitFor({ state: 'detached' })

// What is left of a lost site: a target with a VM and a settings report.
beforeAll(async () => {
  await at.api.post('/api/v1/folders', { name: 'Shop' })
  await at.api.post('/api/v1/networks', { name: 'dmz', config: { type: 'bridged', vlan: 20 } })
  await done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'dmz' }] })
  const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
  await done('/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
  const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
  const job = { name: 'nightly', backupTargetId: 'vault', allVms: true, includeSettings: true, schedule }
  await at.api.post('/api/v1/backup-jobs', job)
  await done('/backup-jobs/nightly/actions/run')
  await taskDone(at.api, await at.api.change('DELETE', '/api/v1/vms/web'))
  for (const path of ['backup-jobs/nightly', 'networks/dmz', 'folders/Shop'])
    await at.api.change('DELETE', `/api/v1/${path}`)
})

it('a user creates a standby VM, tests it, and fails over', async () => {
  const { page } = at.visitor
  await page.goto(`${at.service.url}/backups?tab=standby`)
  await click('Create standby VMs')
  await page.getByRole('checkbox', { name: /^web / }).check()
  await field('Adapters on dmz').selectOption({ label: 'uplink' })
  await at.visitor.screenshot('standby create')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await click('Create')
  await page.getByRole('table').getByText('Ready', { exact: true }).waitFor()
  await expect.poll(() => at.api.get('/api/v1/standby-vms/web'), SOON).toMatchObject({ state: { taskId: null } })

  await choose('web', 'Edit…')
  await field('Alert when behind by').fill('3')
  await click('Save')
  await dialogClosed()
  expect(await at.api.get('/api/v1/standby-vms/web')).toMatchObject({ config: { maxLagHours: 3 } })

  await click('Start test')
  await page.getByRole('link', { name: 'Open console' }).waitFor()
  await at.visitor.screenshot('standby list')
  await click('End test')
  await page.getByText(/^(Passed|Unconfirmed)$/).waitFor()

  await choose('web', 'Fail over…')
  await at.visitor.screenshot('standby fail over')
  await click('Fail over')
  await page.getByText('No standby VMs', { exact: true }).waitFor()
  await expect.poll(() => at.api.get('/api/v1/vms/web'), SOON).toMatchObject({ state: { power: 'running' } })
})

it('a user restores the settings that they select', async () => {
  const { page } = at.visitor
  await page.goto(`${at.service.url}/backups?tab=targets`)
  await choose('vault', 'Restore settings…')
  await page.getByRole('checkbox', { name: /^Shop/ }).uncheck()
  await at.visitor.screenshot('restore settings')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await click('Restore')
  await expect.poll(() => at.api.get('/api/v1/backup-jobs'), SOON).toMatchObject({ items: [{ name: 'nightly' }] })
  expect(await at.api.get('/api/v1/networks/dmz')).toMatchObject({ config: { vlan: 20 } })
  expect(await at.api.get('/api/v1/folders')).toMatchObject({ items: [] })
})

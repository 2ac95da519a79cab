import { execFileSync } from 'node:child_process'
import { text } from 'node:stream/consumers'
import type { Locator } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { controlsOf } from '../lib/controls.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, host: 'alpha', seed: 0 })
const SOON = { timeout: 30_000 }

const done = async (path: string, body?: object) => await taskDone(at.api, await at.api.post(`/api/v1${path}`, body))
const open = (path: string) => at.visitor.page.goto(`${at.service.url}${path}`)
const { choose, click, field } = controlsOf(at)

beforeAll(async () => {
  await done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }], start: true })
  const location = { type: 's3', endpoint: 's3.example', bucket: 'near', accessKeyId: 'id', secretAccessKey: 'key' }
  await done('/backup-targets', { name: 'near', location, passphrase: 'a passphrase for the tests' })
  const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
  const job = { name: 'nightly', backupTargetId: 'near', allVms: true, schedule, retention: { last: 3 } }
  await at.api.post('/api/v1/backup-jobs', job)
  for (const _ of [1, 2]) await done('/backup-jobs/nightly/actions/run')
})

it('a target is not added until its passphrase is typed back', async () => {
  await open('/backups')
  await click('Add target')
  const fields = { Name: 'third', Endpoint: 's3.example', Bucket: 'third', 'Access key ID': 'id' }
  for (const [label, value] of Object.entries(fields)) await field(label).fill(value)
  await field('Secret access key').fill('key')
  await Promise.all([at.visitor.page.waitForEvent('download'), click('Download recovery sheet')])
  await field('Confirm the passphrase').fill('another passphrase')
  const button = at.visitor.page.getByRole('button', { name: 'Test and add' })
  expect(await button.getAttribute('aria-disabled')).toBe('true')
})

it('an edit of a job asks about the backups that its retention would delete', async () => {
  await open('/backups?tab=jobs')
  await choose('nightly', 'Edit…')
  await field('Last').fill('1')
  await click('Save')
  const question = at.visitor.page
    .locator('[role$=dialog]')
    .filter({ hasText: 'would delete 1 of the 2 backups' })
    .last()
  await question.getByRole('button', { name: 'Cancel' }).click()
  await field('Last').fill('5')
  await click('Save')
  await expect
    .poll(() => at.api.get('/api/v1/backup-jobs/nightly'), SOON)
    .toMatchObject({ config: { retention: { last: 5 } } })
})

it('a restore lists what differs, and asks about the changes in place', async () => {
  const { page } = at.visitor
  await done('/vms', { name: 'till', memoryMiB: 192, disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  await done('/vms/till/actions/back-up', { backupTargetId: 'near' })
  await at.api.change('PATCH', '/api/v1/vms/till', { memoryMiB: 256 })
  await open('/vms/till?tab=backups')
  await click('Restore…')
  await page.getByRole('list', { name: 'Differences' }).getByText('The VM is a copy').waitFor()
  await field('Pool of till-disk-2').selectOption({ index: 1 })
  await page.getByText('In place', { exact: true }).click()
  await click('Restore')
  const question = page.getByRole('alertdialog')
  await question.getByText('Memory: 256 MiB becomes 192 MiB').waitFor()
  await question.getByText('You can undo this').waitFor()
  await click('Overwrite')
  await expect.poll(() => at.api.get('/api/v1/vms/till'), SOON).toMatchObject({ config: { memoryMiB: 192 } })
})

it('the result of a boot test shows its screenshot', async () => {
  const { page } = at.visitor
  await open('/vms/web?tab=backups')
  await choose('the backup of', 'Run boot test')
  await page.getByRole('button', { name: 'Passed' }).click()
  const screen = page.getByRole('img', { name: 'The screen at the end of the test' })
  await expect.poll(() => screen.evaluate(image => Reflect.get(image, 'naturalWidth')), SOON).toBeGreaterThan(0)
})

it('downloads a file and a folder from a backup', async () => {
  const { page } = at.visitor
  const dialog = page.getByRole('dialog', { name: 'Files of web' })
  const click = (name: string) => dialog.getByRole('button', { name, exact: true }).click()
  const downloadBy = async (link: Locator) => (await Promise.all([page.waitForEvent('download'), link.click()]))[0]
  await page.goto(`${at.service.url}/vms/web?tab=backups`)
  await page.getByRole('button', { name: 'Files…' }).first().click()
  await click('srv')
  await click('anna')
  const file = await downloadBy(dialog.getByRole('link', { name: 'Download Q3 report <final>.txt' }))
  expect(await text(await file.createReadStream())).toBe('Revenue is up.\n')

  for (const name of ['Top', 'var', 'log', 'Show more (200 of 250)']) await click(name)
  await dialog.getByText('access-250.log').waitFor()
  await dialog.getByLabel('Filter by name').fill('-25')
  await expect.poll(() => dialog.getByRole('list', { name: 'Files' }).getByRole('listitem').count()).toBe(2)
  await at.visitor.screenshot('backups files')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await click('Download folder')
  const folder = await downloadBy(page.getByRole('menuitem', { name: 'As ZIP' }))
  expect(folder.suggestedFilename()).toBe('log.zip')
  expect(execFileSync('bsdtar', ['-xOf', await folder.path(), 'log/access-7.log']).toString()).toBe('GET / 200\n')

  await dialog.getByLabel('File system').selectOption('vda2')
  await dialog.getByText('It is encrypted.').waitFor()
  const [closed] = await Promise.all([
    page.waitForResponse(each => each.request().method() === 'DELETE'),
    click('Close'),
  ])
  expect((await at.api.call('GET', new URL(closed.url()).pathname)).status).toBe(404)
})

it('rotates two USB drives', async () => {
  const { page } = at.visitor
  const format = async (disk: string) => {
    await page.getByRole('listitem').filter({ hasText: disk }).getByRole('button', { name: 'Format…' }).click()
    await page.getByRole('alertdialog').getByRole('textbox').fill(disk)
    await click('Format')
    await page.getByLabel('Drive name').waitFor()
  }
  await page.goto(`${at.service.url}/backups?tab=targets`)
  await click('Add target')
  await page.getByLabel('Name', { exact: true }).fill('Rotating')
  await page.getByText('USB drives', { exact: true }).click()
  await format('usb-Simulated_Portable_A')
  const [sheet] = await Promise.all([page.waitForEvent('download'), click('Download recovery sheet')])
  const [, passphrase = ''] = /^Passphrase: (.+)$/m.exec(await text(await sheet.createReadStream())) ?? []
  await page.getByLabel('Confirm the passphrase').fill(passphrase)
  await click('Test and add')

  await click('Actions for Rotating')
  await page.getByRole('menuitem', { name: 'USB drives…' }).click()
  await format('usb-Simulated_Portable_B')
  await at.visitor.screenshot('backups USB drives')
  await click('Add drive')
  await page.getByText('Not used yet').waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await click('Done')

  const row = page.getByRole('row').filter({ hasText: 'Rotating' })
  for (const drive of ['Drive 1', 'Drive 2']) {
    await row.getByText(drive, { exact: true }).waitFor()
    await click('Eject')
    await page.getByText(`You can unplug ${drive}`).first().waitFor()
  }
  await row.getByText('Plug in "Drive 1" or "Drive 2".').waitFor()
  await at.visitor.screenshot('backups no USB drive')
})

it('the open VM survives a reload, and older backups are only deleted within their job', async () => {
  const { page } = at.visitor
  const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
  await done('/vms', { name: 'shop', memoryMiB: 192, disks: [{ sizeGiB: 1 }] })
  const job = { name: 'shops', backupTargetId: 'near', vmIds: ['shop'], schedule, retention: { last: 3 } }
  await at.api.post('/api/v1/backup-jobs', job)
  await done('/vms/shop/actions/back-up', { backupTargetId: 'near' })
  for (const _ of [1, 2]) await done('/backup-jobs/shops/actions/run')
  await open('/backups')
  await click('shop')
  await page.getByRole('heading', { name: 'shop' }).waitFor()
  await page.reload()
  await page.getByText('VM was off, job shops').first().waitFor()
  await choose('the backup of', 'Delete this and older…')
  await page.getByRole('alertdialog', { name: 'Delete 2 backups of shop?' }).getByRole('textbox').fill('shop')
  await click('Delete')
  await expect
    .poll(() => at.api.get('/api/v1/backups?vmId=shop'), SOON)
    .toMatchObject({ items: [{ backupJobId: null }] })
})

it('a target that a job uses says so before it asks for its name', async () => {
  const { page } = at.visitor
  await open('/backups?tab=targets')
  await choose('near', 'Remove…')
  await page
    .getByRole('alertdialog', { name: 'near cannot be deleted yet' })
    .getByRole('link', { name: 'nightly' })
    .click()
  await page.getByRole('button', { name: 'Actions for nightly' }).waitFor()
})

it('jobs and restores know the VMs of other projects than the current one', async () => {
  const { page } = at.visitor
  await at.api.post('/api/v1/projects', { name: 'acme' })
  await open('/backups?tab=jobs')
  await field('Current project').selectOption({ label: 'acme' })
  await choose('shops', 'Edit…')
  await page.getByText('Currently 1 VM: shop (default)').waitFor()
  expect(await page.getByRole('dialog').getByText('deleted').count()).toBe(0)
  await click('Cancel')
  await page.getByRole('tab', { name: 'Virtual machines' }).click()
  await click('shop')
  await click('Restore…')
  await page.getByText('Overwrites shop.').waitFor()
  expect(await field('Name').inputValue()).toBe('shop-restored')
})

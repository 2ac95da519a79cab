import { beforeAll, expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, host: 'alpha', seed: 0 })
const SOON = { timeout: 30_000 }

const done = async (path: string, body?: object) => await taskDone(at.api, await at.api.post(`/api/v1${path}`, body))
const open = (path: string) => at.visitor.page.goto(`${at.service.url}${path}`)
const click = (name: string) => at.visitor.page.getByRole('button', { name, exact: true }).click()
const field = (label: string) => at.visitor.page.getByLabel(label, { exact: true })
const choose = async (of: string, name: string) => {
  await at.visitor.page
    .getByRole('button', { name: `Actions for ${of}` })
    .first()
    .click()
  await at.visitor.page.getByRole('menuitem', { name, exact: true }).click()
}
const countOn = async (target: string) =>
  (await at.api.get<{ total: number }>(`/api/v1/backups?backupTargetId=${target}`)).total

beforeAll(async () => {
  await done('/vms', { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }], start: true })
  for (const name of ['near', 'far']) {
    const location = { type: 's3', endpoint: 's3.example', bucket: name, accessKeyId: 'id', secretAccessKey: 'key' }
    await done('/backup-targets', { name, location, passphrase: 'a passphrase for the tests' })
  }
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

it('an edit of a job warns of the backups that its retention would delete', async () => {
  await open('/backups?tab=jobs')
  await choose('nightly', 'Edit…')
  await field('Last').fill('1')
  await at.visitor.page.getByText('The next maintenance deletes 1 of this job’s 2 backups').waitFor()
  await field('Last').fill('5')
  await click('Save')
  await expect
    .poll(() => at.api.get('/api/v1/backup-jobs/nightly'), SOON)
    .toMatchObject({ config: { retention: { last: 5 } } })
})

it('the result of a boot test shows its screenshot', async () => {
  const { page } = at.visitor
  await open('/vms/web?tab=backups')
  await choose('the backup of', 'Run boot test')
  await page.getByRole('button', { name: 'Passed' }).click()
  const screen = page.getByRole('img', { name: 'The screen at the end of the test' })
  await expect.poll(() => screen.evaluate(image => Reflect.get(image, 'naturalWidth')), SOON).toBeGreaterThan(0)
})

it('backups are copied to another target, and deleted there by typing the name', async () => {
  const { page } = at.visitor
  await open('/backups?tab=targets')
  await choose('near', 'Copy all backups…')
  await field('Copy to').selectOption({ label: 'far' })
  await click('Copy')
  await expect.poll(() => countOn('far'), SOON).toBe(2)
  await expect.poll(() => at.api.get('/api/v1/tasks?status=running'), SOON).toMatchObject({ items: [] })

  await open('/vms/web?tab=backups')
  const newest = page.getByRole('row').filter({ has: page.getByRole('cell', { name: 'far', exact: true }) })
  await newest.first().getByRole('button', { name: 'Actions for the backup of' }).click()
  await page.getByRole('menuitem', { name: 'Delete this and older…' }).click()
  await page.getByRole('alertdialog', { name: 'Delete 2 backups of web?' }).getByRole('textbox').fill('web')
  await click('Delete')
  await expect.poll(() => countOn('far'), SOON).toBe(0)
  expect(await countOn('near')).toBe(2)
})

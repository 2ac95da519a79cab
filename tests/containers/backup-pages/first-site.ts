import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import { controlsOf } from '../../lib/controls.ts'
import { navigate } from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { type S3Server, startS3Server } from '../../lib/s3-server.ts'
import { taskEnd } from '../../lib/tasks.ts'
import { BackupRequests } from '../../system/backup-requests.ts'
import { GUEST_MS, type StageContext } from '../../system/context.ts'
import { guestImage } from '../../system/guest-images.ts'

/** These tests boot a VM, or wait for a timer. */
const IS_FULL = process.env.FULL === '1'

/** Leaves the VM `web` in the network `dmz`, and the job `Nightly` with its target `Off-site`. */
export function firstSiteStage(context: StageContext): void {
  const { choose, click, field, fill } = controlsOf(context)
  let server: S3Server
  const endpoint = () => `http://10.0.2.2:${server.port}`
  const countOn = async (target: string) =>
    (await context.api.get<{ total: number }>(`/api/v1/backups?backupTargetId=${target}`)).total
  const tasks = async (status: string) =>
    (await context.api.get<{ items: Task[] }>(`/api/v1/tasks?status=${status}`)).items
  /** Only the wrong key has failed. */
  const untilTasksSucceed = async () => {
    await expect.poll(() => tasks('running'), { timeout: context.taskMs, interval: 500 }).toEqual([])
    expect(await tasks('failed')).toHaveLength(1)
  }

  beforeAll(async () => {
    server = await startS3Server()
    await server.createBucket('backups')
    await context.api.post('/api/v1/folders', { name: 'Shop' })
    await context.api.post('/api/v1/networks', { name: 'dmz', config: { type: 'bridged', vlan: 20 } })
    const { id: imageId } = await guestImage(context, { name: 'files', kind: 'disk', path: GUESTS.fileSystems })
    await context.createVm({
      name: 'web',
      disks: [{ sizeGiB: 1, imageId, bus: 'virtio' }],
      nics: [{ networkId: 'dmz', model: 'virtio' }],
    })
  })
  afterAll(() => server.stop())

  it('a new user adds an S3 target, and corrects its key', async () => {
    const { page } = context.visitor
    await page.goto('/')
    await navigate(page, 'Backups')
    await click('Add target')
    const fields = { Name: 'Off-site', Endpoint: endpoint(), Bucket: 'backups', 'Access key ID': server.accessKeyId }
    for (const [label, value] of Object.entries(fields)) await fill(label, value)
    await fill('Secret access key', 'very-secret')
    const [download] = await Promise.all([page.waitForEvent('download'), click('Download recovery sheet')])
    const sheet = await text(await download.createReadStream())
    expect(sheet).not.toContain('very-secret')
    await fill('Confirm the passphrase', /^Passphrase: (.+)$/m.exec(sheet)?.[1] ?? '')
    await click('Test and add')
    await page.getByRole('dialog').getByText('the secret key is wrong').waitFor()
    await context.visitor.screenshot('backups add target')
    await fill('Secret access key', server.secretAccessKey)
    await click('Test and add')
    await page.getByText('1 VM is not in any backup job').waitFor()
  })

  it('creates a job and runs it', async () => {
    const { page } = context.visitor
    await click('Create job')
    await fill('Name', 'Nightly')
    for (const label of ['Weekly', 'Monthly']) await fill(label, '')
    await page.getByText('Preview: about 7 backups of each VM').waitFor()
    await context.visitor.screenshot('backups create job')
    await page.getByLabel('Include a settings report').check()
    await click('Create')
    await field('Name').waitFor({ state: 'detached' })
    await click('Run now')
    await page.getByText('Succeeded').waitFor()
    await context.visitor.screenshot('backups jobs')
    await page.getByRole('tab', { name: 'Targets' }).click()
    await page.getByText(`s3:${endpoint()}/backups`).waitFor()
    await context.visitor.screenshot('backups targets')
    await click('Actions for Off-site')
    await page.getByRole('menuitem', { name: 'Edit…' }).click()
    await fill('Quota', '500')
    await click('Save')
    await page.getByRole('dialog', { name: 'Edit Off-site' }).waitFor({ state: 'detached' })
    expect(await context.api.get('/api/v1/backup-targets/Off-site')).toMatchObject({ config: { quotaGiB: 500 } })
  })

  it('does not overwrite what someone else has changed in a job', async () => {
    const { page } = context.visitor
    await page.getByRole('tab', { name: 'Jobs' }).click()
    await choose('Nightly', 'Edit…')
    await fill('Last', '5')
    // Also keeps the job from running during the other tests.
    const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
    await context.api.change('PATCH', '/api/v1/backup-jobs/Nightly', { schedule, bandwidthMiBps: 500 })
    await click('Save')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    const config = { schedule, bandwidthMiBps: 500, retention: { last: 5 } }
    expect(await context.api.get('/api/v1/backup-jobs/Nightly')).toMatchObject({ config })
    await page.reload()
  })

  it('starts a copy of a VM from its backup, and restores it in place', async () => {
    const { page } = context.visitor
    await page.getByRole('tab', { name: 'Virtual machines' }).click()
    await page.getByRole('img', { name: 'Backed up on 1 of the last 28 days' }).waitFor()
    await context.visitor.screenshot('backups calendar')
    await click('web')
    await click('Restore…')
    await fill('Name', 'web-2')
    await field('Power').selectOption('instant')
    await context.visitor.screenshot('backups restore')
    await click('Restore')
    const restored = () => context.api.get('/api/v1/vms?exactName=web-2')
    await expect.poll(restored).toMatchObject({ items: [{ state: { power: 'running' } }] })
    await untilTasksSucceed()
    await context.act('web-2', 'stop')

    await page.goto('/vms/web?tab=backups')
    await click('Back up now')
    await click('Back up')
    await page.getByText('VM was off, manual').waitFor()
    await untilTasksSucceed()
    await context.visitor.screenshot('backups of a VM')
    await page.getByRole('button', { name: 'Restore…' }).first().click()
    await page.getByText('In place', { exact: true }).click()
    await click('Restore')
    await click('Overwrite')
    await page.getByText('Restoring web', { exact: true }).waitFor()
    await untilTasksSucceed()
  })

  if (IS_FULL)
    it('downloads a file from a backup', async () => {
      const { page } = context.visitor
      await page.getByRole('button', { name: 'Files…' }).first().click()
      await page.getByLabel('File system').selectOption('vda1', { timeout: 2 * GUEST_MS })
      await click('etc')
      const [file] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('link', { name: 'Download hostname' }).click(),
      ])
      expect(await text(await file.createReadStream())).toBe('web\n')
      await page.getByRole('dialog').getByRole('button', { name: 'Close', exact: true }).click()
      await expect.poll(() => context.virsh('list --name'), { interval: 500 }).toBe('')
    })

  it('verifies a target', async () => {
    await context.visitor.page.goto('/backups?tab=targets')
    await choose('Off-site', 'Verify all data')
    await expect
      .poll(() => context.api.get('/api/v1/backup-targets/Off-site'))
      .toMatchObject({ state: { verifiedAt: expect.any(String) } })
    await untilTasksSucceed()
  })

  if (IS_FULL)
    it('the result of a boot test shows its screenshot', async () => {
      const { page } = context.visitor
      await page.goto('/vms/web?tab=backups')
      await choose('the backup of', 'Run boot test')
      await page.getByRole('button', { name: 'Unconfirmed' }).click({ timeout: 3 * GUEST_MS })
      const screen = page.getByRole('img', { name: 'The screen at the end of the test' })
      await expect.poll(() => screen.evaluate(image => Reflect.get(image, 'naturalWidth'))).toBeGreaterThan(0)
    })

  it('backups are copied to another target, and deleted there by typing the name', async () => {
    const { page } = context.visitor
    await new BackupRequests(context).addTarget()
    await page.goto('/backups?tab=targets')
    await choose('Off-site', 'Copy all backups…')
    await field('Copy to').selectOption({ label: 'of-vms' })
    await click('Copy')
    await expect.poll(() => countOn('of-vms')).toBe(2)
    await untilTasksSucceed()

    await page.goto('/vms/web?tab=backups')
    const newest = page.getByRole('row').filter({ has: page.getByRole('cell', { name: 'of-vms', exact: true }) })
    // The manual backup does not take the older one of the job with it.
    for (const left of [1, 0]) {
      await newest.first().getByRole('button', { name: 'Actions for the backup of' }).click()
      await page.getByRole('menuitem', { name: 'Delete this and older…' }).click()
      await page.getByRole('alertdialog', { name: 'Delete 1 backup of web?' }).getByRole('textbox').fill('web')
      await click('Delete')
      await expect.poll(() => newest.count()).toBe(left)
      expect(await countOn('of-vms')).toBe(left)
    }
    expect(await countOn('Off-site')).toBe(2)
    await untilTasksSucceed()
    await context.api.change('DELETE', '/api/v1/backup-targets/of-vms')
  })

  if (IS_FULL)
    it('a job that fails raises an alert', async () => {
      const { page } = context.visitor
      await context.run(`rm $(virsh domblklist web-2 | grep -o '/srv/.*')`)
      const { taskId } = await context.api.post<{ taskId: string }>('/api/v1/backup-jobs/Nightly/actions/run')
      await taskEnd(context.api, taskId)
      await page.goto('/alerts')
      await page.getByRole('main').getByText('Backup job Nightly failed for web-2').waitFor({ timeout: GUEST_MS })
    })
}

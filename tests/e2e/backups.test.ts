import { execFileSync } from 'node:child_process'
import { text } from 'node:stream/consumers'
import type { Locator } from 'playwright-core'
import { expect, it } from 'vitest'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, host: 'alpha', seed: 0 })

it('a new user adds a target, runs a job, and restores a VM', async () => {
  const { page } = at.visitor
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click()
  const fill = (label: string, value: string) => page.getByLabel(label, { exact: true }).fill(value)
  const vm = { name: 'web', memoryMiB: 256, disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'uplink' }] }
  await taskDone(at.api, await at.api.post('/api/v1/vms', vm))

  await page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: 'Backups' }).click()
  await click('Add target')
  const fields = { Name: 'Off-site', Endpoint: 'error-503.example', Bucket: 'backups', 'Access key ID': 'id' }
  for (const [label, value] of Object.entries(fields)) await fill(label, value)
  await fill('Secret access key', 'very-secret')
  const [download] = await Promise.all([page.waitForEvent('download'), click('Download recovery sheet')])
  const sheet = await text(await download.createReadStream())
  expect(sheet).not.toContain('very-secret')
  await fill('Confirm the passphrase', /^Passphrase: (.+)$/m.exec(sheet)?.[1] ?? '')
  await click('Test and add')
  await page.getByRole('dialog').getByText('The backup target is not responding').waitFor()
  await at.visitor.screenshot('backups add target')
  await fill('Endpoint', 's3.example')
  await click('Download recovery sheet')
  await click('Test and add')
  await page.getByText('1 VM is not in any backup job').waitFor()

  await click('Create job')
  await fill('Name', 'Nightly')
  for (const label of ['Weekly', 'Monthly']) await fill(label, '')
  await page.getByText('Preview: about 7 backups of each VM').waitFor()
  await at.visitor.screenshot('backups create job')
  await click('Create')
  await click('Run now')
  await page.getByText('Succeeded').waitFor()
  await at.visitor.screenshot('backups jobs')
  await page.getByRole('tab', { name: 'Targets' }).click()
  await page.getByText('s3:https://s3.example/backups').waitFor()
  await at.visitor.screenshot('backups targets')
  await click('Actions for Off-site')
  await page.getByRole('menuitem', { name: 'Edit…' }).click()
  await fill('Quota', '500')
  await click('Save')
  await page.getByRole('dialog', { name: 'Edit Off-site' }).waitFor({ state: 'detached' })
  expect(await at.api.get('/api/v1/backup-targets/Off-site')).toMatchObject({ config: { quotaGiB: 500 } })

  await page.getByRole('tab', { name: 'Virtual machines' }).click()
  await page.getByRole('img', { name: 'Backed up on 1 of the last 28 days' }).waitFor()
  await at.visitor.screenshot('backups calendar')
  await click('web')
  await click('Restore…')
  await fill('Name', 'web-2')
  await at.visitor.screenshot('backups restore')
  await click('Restore')
  const restored = () => at.api.get('/api/v1/vms?exactName=web-2')
  await expect.poll(restored, { timeout: 30_000 }).toMatchObject({ items: [{ state: { phase: 'ready' } }] })

  await page.goto(`${at.service.url}/vms/web?tab=backups`)
  await click('Back up now')
  await click('Back up')
  await page.getByText('VM was off, manual').waitFor()
  await at.visitor.screenshot('backups of a VM')
  await page.getByRole('button', { name: 'Restore…' }).first().click()
  await page.getByText('In place', { exact: true }).click()
  await click('Restore')
  await page.getByRole('alertdialog').getByRole('textbox').fill('web')
  await click('Overwrite')
  await page.getByText('Restoring web', { exact: true }).waitFor()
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
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click()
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

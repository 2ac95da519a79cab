import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { controlsOf } from '../lib/controls.ts'
import { actOnRow } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const { click, fill } = controlsOf(at)
const dialog = () => at.visitor.page.getByRole('dialog')
const submit = (name: string) => dialog().getByRole('button', { name, exact: true }).click()
const pool = (name: string) => at.api.get<Pool>(`/api/v1/pools/${name}`)

async function beginPool(type: RegExp, name: string): Promise<void> {
  await at.visitor.page.goto('/pools')
  await click('Create pool')
  await dialog().getByRole('radio', { name: type }).check()
  await dialog().getByLabel('Name').fill(name)
}

it('a Disk pool is mirrored, and has its failed disk replaced', async () => {
  const { page } = at.visitor
  await beginPool(/^Disk/, 'twins')
  await dialog().getByRole('radio', { name: /DATA2/ }).check()
  const offered = (await dialog().getByLabel('Mirror', { exact: true }).textContent()) ?? ''
  expect([offered.includes('SMART status: failing'), offered.includes('LUN')]).toEqual([true, false])
  await dialog().getByLabel('Mirror', { exact: true }).selectOption('ata-Simulated_SSD_FAILING')
  await at.visitor.screenshot('e2e create a mirrored pool')
  await submit('Create pool')
  await page.getByRole('row', { name: 'twins' }).getByText('Degraded').waitFor()
  await page.goto(`/pools/${(await pool('twins')).id}`)
  await page.getByText('Mirrored disks').waitFor()
  await at.visitor.screenshot('e2e degraded pool')
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await click('Replace disk')
  await dialog().getByRole('radio', { name: /DATA3/ }).check()
  expect(await dialog().getByRole('radio', { name: /LUN/ }).count()).toBe(0)
  await submit('Replace')
  await expect.poll(async () => (await pool('twins')).state.mirrors).toMatchObject([{ status: 'healthy' }])
})

it('a Ceph pool is encrypted without a passphrase', async () => {
  await beginPool(/Ceph/, 'sealed')
  await dialog().getByRole('checkbox', { name: /DATA1/ }).check()
  await dialog()
    .getByRole('checkbox', { name: /^Encrypt/ })
    .check()
  await at.visitor.screenshot('e2e create an encrypted Ceph pool')
  await submit('Create pool')
  await at.visitor.page.getByRole('row', { name: 'sealed' }).getByTitle('Encrypted').waitFor()
})

it('an SMB share is added as Explorer shows it, after a wrong password', async () => {
  const { page } = at.visitor
  await page.goto('/backups?tab=targets')
  await click('Add target')
  await page.getByText('SMB', { exact: true }).click()
  const fields = { Name: 'office', Share: '\\\\files.example\\VM backups', User: 'CORP\\backup', Password: 'wrong' }
  for (const [label, value] of Object.entries(fields)) await fill(label, value)
  const [download] = await Promise.all([page.waitForEvent('download'), click('Download recovery sheet')])
  const sheet = await text(await download.createReadStream())
  await fill('Confirm the passphrase', /^Passphrase: (.+)$/m.exec(sheet)?.[1] ?? '')
  await click('Test and add')
  await dialog().getByText('rejected the login').waitFor()
  await at.visitor.screenshot('e2e add an SMB target')
  await fill('Password', 'the right one')
  await click('Test and add')
  await page.getByRole('row', { name: 'office' }).getByText('files.example').waitFor()
})

it('a pool names the volume that keeps it, and that is detached in the list of volumes', async () => {
  const { page } = at.visitor
  const vm = { name: 'till', memoryMiB: 192, disks: [{ sizeGiB: 1, poolId: 'twins' }] }
  await taskDone(at.api, await at.api.post('/api/v1/vms', vm))
  await page.goto('/pools')
  await actOnRow(page, 'twins', 'Remove')
  await page
    .getByRole('alertdialog', { name: 'twins cannot be deleted yet' })
    .getByRole('link', { name: 'till-disk-1' })
    .click()
  await actOnRow(page, 'till-disk-1', 'Detach…')
  await click('Detach')
  await page.getByRole('row', { name: 'till-disk-1' }).getByText('Free').waitFor()
})

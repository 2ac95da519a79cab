import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { SnapshotOfVm } from '../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { searchInBrowser } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0 })
const vms = async () => (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items
const FULL = Array.from({ length: 32 }, (_, index) => `tag-${index}`)

/** Selects VMs in the list, and an action for them. */
async function choose(action: string, ...names: string[]) {
  const { page } = at.visitor
  for (const name of names) await page.getByRole('checkbox', { name: `Select ${name}`, exact: true }).click()
  await page.getByText(`${names.length} selected`, { exact: true }).waitFor()
  await page.getByRole('button', { name: 'More', exact: true }).click()
  await page.getByRole('menuitem', { name: action }).click()
}

/** Types into the search, and opens a result. */
async function search(text: string, result: RegExp) {
  const { page } = at.visitor
  await searchInBrowser(page, text)
  await page.getByRole('option', { name: result }).first().click()
}

it('edits the tags of several VMs, and names the one that has too many', async () => {
  const { page } = at.visitor
  const disks = [{ sizeGiB: 1 }]
  for (const vm of [
    { name: 'web-1', tags: ['web', 'old'], disks, start: true },
    { name: 'db-1', tags: ['old'], disks },
    { name: 'full', tags: FULL },
  ])
    await taskDone(at.api, await at.api.post('/api/v1/vms', vm))
  await page.goto('/vms')
  await choose('Edit tags…', 'web-1', 'db-1', 'full')
  const dialog = page.getByRole('dialog', { name: 'Edit the tags of 3 VMs' })
  await dialog.getByLabel('Add', { exact: true }).fill('shop')
  await page.keyboard.press('Enter')
  await dialog.getByRole('checkbox', { name: /^old/ }).check()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('tags of several VMs')
  await dialog.getByRole('button', { name: 'Save' }).click()
  await page.getByText('Edit tags: failed for 1 VM').waitFor()
  await page.getByText('full: Use at most 32 tags', { exact: false }).waitFor()
  await page.getByRole('button', { name: 'Dismiss' }).last().click()
  expect(Object.fromEntries((await vms()).map(vm => [vm.name, vm.config.tags]))).toEqual({
    'web-1': ['web', 'shop'],
    'db-1': ['shop'],
    full: FULL,
  })
})

it('lists the VMs that have all of the selected tags', async () => {
  const { page } = at.visitor
  await page.getByRole('button', { name: 'Tags: Any tag' }).click()
  await page.getByRole('menuitemcheckbox', { name: 'shop' }).click()
  await page.getByRole('link', { name: 'full', exact: true }).waitFor({ state: 'detached' })
  await page.getByRole('link', { name: 'db-1', exact: true }).waitFor()
  await page.getByRole('menuitemcheckbox', { name: 'web' }).click()
  await page.getByRole('link', { name: 'db-1', exact: true }).waitFor({ state: 'detached' })
  await at.visitor.screenshot('filter by tags')
  await page.keyboard.press('Escape')
  expect(new URL(page.url()).searchParams.getAll('tag')).toEqual(['shop', 'web'])
  await page.reload()
  await page.getByRole('button', { name: 'Tags: 2 tags' }).waitFor()
  await page.getByRole('link', { name: 'web-1', exact: true }).waitFor()
  await page.getByRole('button', { name: 'Clear', exact: true }).click()
  await page.getByRole('link', { name: 'db-1', exact: true }).waitFor()
})

it('takes a snapshot of each, which the search finds', async () => {
  const { page } = at.visitor
  await choose('Take snapshot…', 'web-1', 'db-1', 'full')
  const dialog = page.getByRole('dialog', { name: 'Take a snapshot of 2 VMs' })
  await dialog.getByText('1 selected VM is skipped', { exact: false }).waitFor()
  await dialog.getByLabel('Name').fill('Before the audit')
  await dialog.getByRole('button', { name: 'Take snapshot' }).click()
  const taken = async () => (await at.api.get<{ items: SnapshotOfVm[] }>('/api/v1/snapshots?name=audit')).items
  await until('both are there', async () => (await taken()).length === 2)
  expect((await taken()).map(({ vmName }) => vmName).sort()).toEqual(['db-1', 'web-1'])
  await search('the audit', /Before the audit.*db-1/)
  await page.getByRole('heading', { level: 1, name: 'db-1', exact: true }).waitFor()
  await page.getByRole('list', { name: 'Snapshots' }).getByText('Before the audit').waitFor()
})

it('protects several against deletion, and allows it again', async () => {
  const { page } = at.visitor
  const areProtected = (wanted: boolean) => async () =>
    (await vms()).filter(vm => vm.config.protected === true).length === (wanted ? 2 : 0)
  await page.goto('/vms')
  await choose('Protect against deletion', 'db-1', 'full')
  await page.getByText('Protect against deletion: 2 VMs').waitFor()
  await until('both are protected', areProtected(true))
  await choose('Allow deletion', 'db-1', 'full')
  await page.getByText('Allow deletion: 2 VMs').waitFor()
  await until('none is protected', areProtected(false))
})

it('reboots those that run, and the search opens the task', async () => {
  const { page } = at.visitor
  await choose('Reboot…', 'web-1', 'db-1')
  const dialog = page.getByRole('alertdialog')
  await dialog.getByText('1 selected VM is skipped', { exact: false }).waitFor()
  await dialog.getByRole('button', { name: 'Reboot' }).click()
  const tasks = async () => (await at.api.get<{ items: Task[] }>('/api/v1/tasks')).items
  const isRebooted = async () => (await tasks()).find(({ title }) => title === 'Reboot web-1')?.status === 'succeeded'
  await until('it was rebooted', isRebooted)
  await search('reboot web', /Reboot web-1.*Done/)
  await page.getByRole('dialog', { name: 'Reboot web-1' }).waitFor()
  await page.keyboard.press('Escape')
})

it('finds sections of the manual', async () => {
  const { page } = at.visitor
  await search('advanced hardware', /Advanced hardware/)
  await page.getByRole('heading', { name: 'Advanced hardware' }).waitFor()
  expect(new URL(page.url()).pathname).toBe('/help/vm-hardware')
})

it('splits a pasted list of tags, and saves a tag that is still being typed with one click', async () => {
  const { page } = at.visitor
  await page.goto('/vms')
  await choose('Edit tags…', 'db-1')
  const dialog = page.getByRole('dialog')
  const field = dialog.getByLabel('Add', { exact: true })
  await field.fill('x'.repeat(41))
  await dialog
    .getByRole('alert')
    .getByText(/of 40 characters/)
    .waitFor()
  await field.fill('')
  const clipboardData = await page.evaluateHandle(
    `(data => (data.setData('text', 'red, SHOP\\nblue'), data))(new DataTransfer())`,
  )
  await field.evaluate(
    (input, data) => input.dispatchEvent(Object.assign(new Event('paste', { bubbles: true }), { clipboardData: data })),
    clipboardData,
  )
  await field.pressSequentially('green, two words')
  await dialog.getByRole('button', { name: 'Save' }).click()
  const tags = async () => (await at.api.get<Vm>('/api/v1/vms/db-1')).config.tags
  await until('they are saved', async () => (await tags()).length > 1)
  expect(await tags()).toEqual(['shop', 'red', 'blue', 'green', 'two words'])
})

it('marks memory that the running guest does not have yet', async () => {
  const { page } = at.visitor
  await at.api.change('PATCH', '/api/v1/vms/web-1', { memoryMiB: 1024 })
  await page.goto('/vms')
  await page.getByRole('row', { name: /web-1.*2048 MiB now, 1024 MiB after the restart/ }).waitFor()
})

it('filters the screens by text, and exports tags and folders from a narrow window', async () => {
  const { page } = at.visitor
  await page.setViewportSize({ width: 1280, height: 720 })
  const { id: folderId } = await at.api.post<{ id: string }>('/api/v1/folders', { name: 'Customers' })
  await at.api.change('PATCH', '/api/v1/vms/db-1', { folderId })
  await page.goto('/vms?q=db&layout=screens')
  const screens = page.getByRole('list', { name: 'Screens' }).getByRole('listitem')
  await screens.first().waitFor()
  expect(await screens.allTextContents()).toEqual([expect.stringContaining('db-1')])
  await page.getByRole('button', { name: 'Show as list' }).click()
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Export CSV' }).click(),
  ])
  expect(await text(await file.createReadStream())).toContain('"shop, red, blue, green, two words","Customers"')
})

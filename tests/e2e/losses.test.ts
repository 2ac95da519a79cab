import { text } from 'node:stream/consumers'
import { beforeAll, expect, it } from 'vitest'
import type { Router, Vm } from '../../mgmt/api-types.ts'
import { controlsOf } from '../lib/controls.ts'
import { actInBrowser, actOnRow, confirmInBrowser } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, host: 'alpha', seed: 0 })
const { click } = controlsOf(at)
const post = (path: string, body: object) => at.api.post<{ id: string }>(`/api/v1${path}`, body)
const done = async (path: string, body: object) => await taskDone(at.api, await at.api.post(`/api/v1${path}`, body))
const vms = async () => (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items
const dialog = () => at.visitor.page.getByRole('dialog')
const question = () => at.visitor.page.getByRole('alertdialog')

const GOLD = 'northwind-shop-frontend-debian-13-golden-image-for-all-regions'
const SHOP = 'northwind-shop-frontend-eu-central-production'
const GROUP = 'web-servers-of-the-northwind-shop-in-all-regions'

async function look(name: string) {
  for (const theme of ['dark', 'light'] as const) {
    await at.visitor.theme(theme)
    await at.visitor.screenshot(`e2e ${name} ${theme}`)
  }
  expect(await at.visitor.sidewaysOverflow()).toBe(0)
}

async function selectAll(query: string) {
  await at.visitor.page.goto(`/vms?${query}`)
  await at.visitor.page.getByRole('checkbox', { name: `Select ${SHOP}-1` }).waitFor()
  await at.visitor.page.getByRole('checkbox', { name: /^Select all/ }).click()
}

beforeAll(async () => {
  await at.visitor.page.setViewportSize({ width: 1280, height: 720 })
  await post('/networks', { name: 'front', config: { type: 'overlay', subnet: '10.90.1.0/24' } })
  await post('/folders', { name: 'Northwind shop' })
  const location = { type: 's3', endpoint: 's3.example', bucket: 'near', accessKeyId: 'id', secretAccessKey: 'key' }
  await done('/backup-targets', { name: 'near', location, passphrase: 'a passphrase for the tests' })
  const schedule = { every: 'day', time: new Date(Date.now() - 3_600_000).toISOString().slice(11, 16) }
  await post('/backup-jobs', { name: 'nightly', backupTargetId: 'near', tags: ['shop'], schedule })
  await post('/schedules', { name: 'Lab off at night', action: 'shutdown', tags: ['night'], schedule })
  await post('/security-groups', { name: GROUP, tags: ['shop'] })
  const hardware = { disks: [{ sizeGiB: 1 }], nics: [{ networkId: 'front' }] }
  await done('/vms', { name: GOLD, template: true, tags: ['shop', 'night'], folderId: 'Northwind shop', ...hardware })
})

it('the dialog of a clone says what it joins, and changes its tags', async () => {
  const { page } = at.visitor
  await page.goto(`/vms/${(await vms())[0]?.id}`)
  await click('Create VMs')
  await dialog().getByText('Schedules: Lab off at night').waitFor()
  await dialog().getByLabel('Name', { exact: true }).fill(SHOP)
  await dialog().getByLabel('Number of clones').fill('9')
  await look('clone')
  await dialog()
    .getByRole('radio', { name: /^Linked clone/ })
    .check()
  await click('Remove tag night')
  await dialog().getByText('Schedules:').waitFor({ state: 'detached' })
  await dialog().getByText(`Security groups: ${GROUP}`).waitFor()
  await dialog().getByRole('button', { name: 'Clone', exact: true }).click()
  const ready = async () => (await vms()).filter(({ state }) => state.phase === 'ready' && state.taskId === null)
  await expect.poll(ready).toHaveLength(10)
  expect((await vms()).at(-1)?.config.tags).toEqual(['shop'])
})

it('the list shows protections, filters by them, and exports them', async () => {
  const { page } = at.visitor
  await page.goto('/vms')
  await page.getByRole('cell', { name: 'Backup, Security group' }).first().waitFor()
  await look('protections')
  const [file] = await Promise.all([page.waitForEvent('download'), click('Export CSV')])
  expect(await text(await file.createReadStream())).toContain('"Backup, Security group"')
  await page.getByRole('combobox', { name: 'Protection' }).selectOption({ label: 'Without backup' })
  await page.getByText('No matching virtual machines').waitFor()
})

it('the losses of a bulk action share one dialog, and declining them leaves the form as it was', async () => {
  const { page } = at.visitor
  const tagged = async () => (await vms()).filter(({ config }) => config.tags.includes('shop')).length
  await selectAll('power=off')
  await page
    .getByRole('region', { name: 'Selected rows' })
    .getByRole('button', { name: /^(More|Actions)/ })
    .click()
  await page.getByRole('menuitem', { name: /^Edit tags/ }).click()
  await dialog().getByRole('checkbox', { name: 'shop' }).check()
  await click('Save')
  await question().getByText('Backups end').waitFor()
  expect(await question().getByText('8 more').count()).toBe(2)
  expect(await question().getByRole('textbox').count()).toBe(0)
  await look('losses')
  await page.keyboard.press('Escape')
  await question().waitFor({ state: 'detached' })
  expect(await dialog().getByRole('checkbox', { name: 'shop' }).isChecked()).toBe(true)
  expect(await page.getByRole('alert').count()).toBe(0)
  expect(await tagged()).toBe(10)

  await click('Save')
  await confirmInBrowser(page, 'Accept and continue')
  await page.getByText('Edit tags: 9 VMs').waitFor()
  expect(await tagged()).toBe(1)
})

it('a VM shows its source and what leads to it, also before it is deleted, and its floating IP is then reserved', async () => {
  const { page } = at.visitor
  const vmId = (await vms()).at(-1)?.id
  const router = await post('/routers', {
    name: 'edge-of-the-northwind-shop',
    networkIds: ['front'],
    uplink: { networkId: 'uplink', address: '203.0.113.10/24', gateway: '203.0.113.1' },
    floatingIps: [{ address: '203.0.113.11', vmId }],
    portForwards: [{ port: 8000, lastPort: 8010, vmId }],
  })
  await page.goto(`/vms/${vmId}`)
  await page.getByText('203.0.113.10:8000-8010 TCP').waitFor()
  await page.getByRole('main').getByRole('link', { name: GOLD }).last().scrollIntoViewIfNeeded()
  await look('related objects')
  await actInBrowser(page, 'Delete…')
  await question().getByText('Floating IP 203.0.113.11').waitFor()
  await look('delete a VM')
  await confirmInBrowser(page, 'Delete')
  await expect.poll(vms).toHaveLength(9)

  await page.goto(`/routers/${router.id}`)
  await click('Edit 203.0.113.11')
  await click('Save')
  await expect
    .poll(() => at.api.get<Router>(`/api/v1/routers/${router.id}`))
    .toMatchObject({ config: { floatingIps: [{ vmId: null }] }, state: { status: 'active' } })
})

it('a template names its clones before its name is typed, and is deleted together with them', async () => {
  const { page } = at.visitor
  await at.api.change('PUT', '/api/v1/settings/recycle-bin', { hours: 0 })
  await page.goto(`/vms/${(await vms())[0]?.id}`)
  await page.getByText('Linked clones', { exact: true }).scrollIntoViewIfNeeded()
  await look('template')
  await actInBrowser(page, 'Delete…')
  await question().getByText('8 linked clones need the disks').waitFor()
  await question().getByText('1 snapshot is deleted').waitFor()
  await question().getByText('or keep the disks.').waitFor()
  await look('delete a template')

  await selectAll('')
  await page.getByRole('region', { name: 'Selected rows' }).getByRole('button', { name: 'Delete' }).click()
  await question().getByRole('textbox').fill('delete 9')
  await confirmInBrowser(page, 'Delete')
  await page.getByText('Delete: 9 VMs').waitFor()
  await expect.poll(vms).toEqual([])
})

it('a loss of data needs a typed name, unless one was typed for this request', async () => {
  const { page } = at.visitor
  await done('/volumes', { name: 'archive', sizeBytes: 2 ** 30 })
  // Only the client is tested here, so any change of the volume is said to lose data.
  const losses = [{ kind: 'data', resource: { kind: 'volumes', id: '1', name: 'archive' }, message: 'It is lost.' }]
  const json = { code: 'would_lose', message: '', requestId: '', details: { losses, total: 1, ticket: 'data' } }
  await page.route(/api\/v1\/volumes\/[^?]*$/, route =>
    route.request().method() === 'GET' ? route.fallback() : route.fulfill({ status: 409, json }),
  )
  await page.goto('/volumes')
  const remove = async () => {
    await actOnRow(page, 'archive', 'Delete…')
    await question().getByRole('textbox').fill('archive')
    await confirmInBrowser(page, 'Delete')
    await question().getByText('It is lost.').waitFor()
    expect(await question().getByRole('textbox').count()).toBe(0)
  }
  await remove()
  await confirmInBrowser(page, 'Cancel')

  await actOnRow(page, 'archive', 'Edit…')
  await dialog().getByLabel('Description').fill('old')
  await click('Save')
  await question().getByLabel('Type archive to confirm').waitFor()
  await confirmInBrowser(page, 'Cancel')
  expect(await page.getByRole('alert').count()).toBe(0)
  await click('Cancel')

  await remove()
  await confirmInBrowser(page, 'Accept and continue')
  await page.getByRole('row', { name: /archive/ }).waitFor({ state: 'detached' })
})

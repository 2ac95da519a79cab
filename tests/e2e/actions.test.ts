import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { actOnRow, navigate, searchInBrowser } from '../lib/flows.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
const vms = async () => (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items
const find = async (name: string) => (await vms()).find(vm => vm.name === name)
const has = (name: string, power: string) =>
  until(`${name} is ${power}`, async () => {
    const state = (await find(name))?.state
    return state?.power === power && state.taskId === null
  })
const link = (name: string) => at.visitor.page.getByRole('main').getByRole('link', { name, exact: true })
const entry = (name: string) => at.visitor.page.getByRole('menuitem', { name, exact: true })

/** Types a command into the palette, and runs the entry that it selects. */
async function command(text: string, selected: string) {
  const { page } = at.visitor
  await searchInBrowser(page, text)
  await page.getByRole('option', { name: selected, exact: true, selected: true }).waitFor()
  await page.keyboard.press('Enter')
}

beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  const hostId = (await at.hostNamed('alpha')).id
  const networks = await at.api.get<{ items: Network[] }>('/api/v1/networks')
  const networkId = networks.items.find(({ config }) => config.type === 'bridged')?.id
  for (const name of ['web-1', 'build-01'])
    await taskDone(
      at.api,
      await at.api.post('/api/v1/vms', {
        name,
        hostId,
        memoryMiB: 256,
        disks: [{ sizeGiB: 1 }],
        nics: [{ networkId }],
      }),
    )
})
afterAll(() => bravo?.stop())

it('a right click opens the menu of a row, which has only the power actions of its state', async () => {
  const { page } = at.visitor
  await page.goto('/vms')
  await link('web-1').click({ button: 'right' })
  await page.getByRole('menu', { name: 'Actions for web-1' }).waitFor()
  await entry('Take snapshot…').waitFor()
  expect(await page.getByRole('menuitem', { name: /^(Shut down|Stop|Resume)/ }).count()).toBe(0)
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('context menu')
  await entry('Start').click()
  await has('web-1', 'running')
})

it('the context menu works by keyboard, and acts on the selection', async () => {
  const { page } = at.visitor
  const row = page.getByRole('row', { name: /build-01/ })
  await page.getByRole('checkbox', { name: 'Select web-1' }).click()
  await row.press('Space')
  await row.press('Shift+F10')
  const menu = page.getByRole('menu', { name: 'Actions for 2 selected' })
  await menu.and(page.locator(':focus-within')).waitFor()
  await page.keyboard.press('Escape')
  await menu.waitFor({ state: 'detached' })
  await row.and(page.locator(':focus')).waitFor()
  await link('web-1').click({ button: 'right' })
  await entry('Edit tags…').click()
  await page.getByRole('dialog', { name: 'Edit the tags of 2 VMs' }).getByRole('button', { name: 'Cancel' }).click()
})

it('the palette runs commands, and asks first when it has completed the name', async () => {
  const { page } = at.visitor
  await command('start build-01', 'Start build-01')
  await has('build-01', 'running')
  await page.getByRole('button', { name: 'Shut down build-01' }).and(page.locator(':not([aria-disabled])')).waitFor()
  await command('shutdown bui', 'Shut down build-01')
  await page
    .getByRole('alertdialog', { name: 'Shut down build-01?' })
    .getByRole('button', { name: 'Shut down' })
    .click()
  await has('build-01', 'off')
})

it('the palette migrates a VM to the host that is named, and its status says so', async () => {
  const { page } = at.visitor
  await command('vmotion web-1 to bravo', 'Migrate web-1 to bravo')
  const dialog = page.getByRole('dialog', { name: 'Migrate web-1' })
  await dialog.getByRole('radio', { name: /^bravo/, checked: true }).waitFor()
  await at.service.holding('migration', async () => {
    await dialog.getByRole('button', { name: 'Migrate', exact: true }).click()
    await page.locator('main tr', { hasText: 'web-1' }).getByText('Migrating to bravo').waitFor()
  })
  await until('it runs on bravo', async () => (await find('web-1'))?.state.hostName === 'bravo')
})

it('links lead from a VM to its pool, to the host of that, and back to the VM', async () => {
  const { visitor } = at
  const { page } = visitor
  await page.goto(`/vms/${(await find('build-01'))?.id}`)
  await page
    .getByRole('list', { name: 'Path of network adapter 1' })
    .getByRole('link', { name: /Bridged/ })
    .waitFor()
  const pool = page.getByRole('list', { name: 'Path of disk 1' }).getByRole('link', { name: /^local/ })
  await pool.waitFor()
  await visitor.screenshot('paths of a VM')
  await pool.click()
  await page.getByRole('heading', { level: 1, name: /^local/ }).waitFor()
  await link('alpha').waitFor()
  expect(await visitor.findingsInBothThemes()).toEqual([])
  await visitor.screenshot('page of a pool')
  await page.getByRole('tab', { name: /^Volumes/ }).click()
  await page.getByRole('row', { name: /build-01-disk-1/ }).waitFor()
  await page.getByRole('tab', { name: 'Summary' }).click()
  await link('alpha').click()
  await page.getByRole('link', { name: /^\d running of \d/ }).click()
  await link('build-01').waitFor()
  await visitor.screenshot('VMs of a host')
  await link('build-01').click()
  await page.getByRole('heading', { level: 1, name: 'build-01' }).waitFor()
})

it('the list of networks names the host of each NAT network', async () => {
  const { page } = at.visitor
  await page.goto('/networks')
  await page.getByRole('row', { name: /NAT bravo/ }).waitFor()
  await page.getByRole('row', { name: /Bridged All/ }).waitFor()
  await at.visitor.screenshot('networks of a cluster')
})

it('the tree shows the VMs of each host, and a VM that is dropped on another is migrated there', async () => {
  const { page } = at.visitor
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Show tree' }).click()
  await page.getByLabel('Tree', { exact: true }).selectOption('host')
  const tree = page.getByRole('navigation', { name: 'Inventory' })
  await tree.getByRole('link', { name: 'alpha', exact: true }).click()
  await page.getByRole('row', { name: /web-1/ }).waitFor({ state: 'detached' })
  await tree.getByRole('button', { name: 'Virtual machines of alpha' }).click()
  const [vm, host] = [
    tree.getByRole('link', { name: 'build-01' }),
    tree.getByRole('link', { name: 'bravo', exact: true }),
  ]
  await vm.waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('tree by host')
  await vm.dragTo(host)
  const dialog = page.getByRole('dialog', { name: 'Migrate build-01' })
  await dialog.getByRole('radio', { name: /^bravo/, checked: true }).waitFor()
  await dialog.getByRole('button', { name: 'Cancel' }).click()
  await host.click({ button: 'right' })
  await entry('Enter maintenance mode…').waitFor()
  await page.keyboard.press('Escape')
})

it('a template is listed by its status, and offered for new VMs', async () => {
  const { page } = at.visitor
  await page.goto('/vms')
  await actOnRow(page, 'build-01', 'Convert to template')
  await page.getByRole('button', { name: 'Create VMs build-01' }).waitFor()
  await page.getByLabel('Status', { exact: true }).selectOption('template')
  await link('web-1').waitFor({ state: 'detached' })
  await link('build-01').waitFor()
  await page.goto('/vms/new')
  await page.getByRole('button', { name: 'From template' }).click()
  await page.getByRole('menuitem', { name: /^build-01/ }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name', { exact: true }).fill('made')
  await dialog.getByRole('button', { name: 'Clone', exact: true }).click()
  await link('made').waitFor()
  await has('made', 'off')
})

it('a snapshot is taken with its preset name, and deleted in the list of all', async () => {
  const { page } = at.visitor
  await actOnRow(page, 'made', 'Take snapshot…')
  await page.getByRole('dialog').getByRole('button', { name: 'Take snapshot' }).click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await has('made', 'off')
  // It is measured a moment later, and an open list only asks once a minute.
  const isMeasured = async () => /"sizeBytes":\d/.test(JSON.stringify(await at.api.get('/api/v1/snapshots')))
  await expect.poll(isMeasured, { timeout: 60_000 }).toBe(true)
  await navigate(page, 'Virtual machines', 'Snapshots')
  const row = page.getByRole('row', { name: /^Snapshot \d{4}-.* made [\d.]+ \w*B/ })
  await row.getByRole('button', { name: /^Delete/ }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByRole('link', { name: /^Snapshot \d{4}-/ }).waitFor({ state: 'detached' })
})

it('an NFS pool is created for all hosts, without an alert', async () => {
  const { page } = at.visitor
  await page.goto('/pools')
  await page.getByRole('button', { name: 'Create pool' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Host', { exact: true }).waitFor()
  await dialog.getByRole('radio', { name: /^NFS/ }).check()
  await dialog.getByLabel('Host', { exact: true }).waitFor({ state: 'detached' })
  await dialog.getByRole('textbox', { name: /^Server/ }).fill('nas.example')
  await dialog.getByLabel('Exported directory').fill('/srv/vms')
  await dialog.getByRole('textbox', { name: /^Name/ }).fill('nas')
  await dialog.getByRole('button', { name: 'Create pool' }).click()
  await page.getByRole('row', { name: /^nas Online NFS All/ }).waitFor()
  expect(JSON.stringify(await at.api.get('/api/v1/alerts'))).not.toMatch(/\bnas\b/)
})

it('clones are spread over the hosts, which needs a shared pool', async () => {
  const { page } = at.visitor
  const isShared = ({ state }: Pool) => state.hosts?.filter(({ status }) => status === 'online').length === 2
  await until('both hosts use the pool', async () =>
    (await at.api.get<{ items: Pool[] }>('/api/v1/pools')).items.some(isShared),
  )
  await page.goto('/vms')
  await page.getByRole('button', { name: 'Create VMs build-01' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name', { exact: true }).fill('node')
  await dialog.getByLabel('Number of clones').fill('2')
  await dialog.getByRole('radio', { name: /^Linked clone/ }).check()
  await dialog.getByLabel('Host', { exact: true }).selectOption('Spread over all hosts')
  await dialog.getByRole('button', { name: 'Clone', exact: true }).click()
  await dialog.getByText('Create full clones in a shared pool.').waitFor()
  await dialog.getByRole('radio', { name: /^Full clone/ }).check()
  await dialog.getByLabel('Pool', { exact: true }).selectOption({ index: 1 })
  await dialog.getByRole('button', { name: 'Clone', exact: true }).click()
  await page.getByRole('row', { name: /node-2/ }).waitFor()
  await until('the second is on bravo', async () => (await find('node-2'))?.state.hostName === 'bravo')
  expect((await find('node-1'))?.state.hostName).toBe('alpha')
  const { items } = await at.api.get<{ items: { title: string }[] }>('/api/v1/tasks')
  expect(items.map(({ title }) => title)).toContain('Create 2 clones of build-01')
})

it('the certificate page leads to the other host, and Help to the topic of the open page', async () => {
  const { page } = at.visitor
  await page.goto('/settings?tab=certificate')
  const [address] = (await at.hostNamed('bravo')).state.addresses
  expect(await link('bravo').getAttribute('href')).toBe(`https://${address}/settings?tab=certificate`)
  await navigate(page, 'Activity', 'Audit')
  await page.getByRole('heading', { level: 1, name: 'Audit' }).waitFor()
  await page.getByRole('link', { name: 'Help', exact: true }).click()
  await page.waitForURL('**/help/timeline')
})

it('the tabs of the cluster and the pages of objects fit a phone', async () => {
  const { visitor } = at
  const { page } = visitor
  const fits = async (name: string) => {
    await page.getByRole('tabpanel').getByRole('heading').first().waitFor()
    await visitor.screenshot(`phone ${name}`)
    expect(await visitor.sidewaysOverflow(), name).toBe(0)
  }
  await page.setViewportSize({ width: 390, height: 800 })
  await page.goto('/cluster')
  for (const name of ['Summary', 'High availability', 'Load balancing', 'Updates', 'Certificates']) {
    await page.getByRole('tab', { name }).click()
    await page.getByRole('tabpanel', { name }).waitFor()
    await fits(name)
  }
  await page.goto(`/vms/${(await find('made'))?.id}`)
  const pool = page.getByRole('list', { name: 'Path of disk 1' }).getByRole('link', { name: /^local/ })
  await pool.scrollIntoViewIfNeeded()
  await fits('VM')
  await pool.click()
  await page.getByRole('heading', { name: 'Capacity' }).waitFor()
  await fits('pool')
})

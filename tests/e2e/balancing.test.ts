import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { nameInWizard } from '../lib/flows.ts'
import { SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** Two hosts with a shared pool: an operator says where VMs belong, and has them moved. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
const list = async <T>(kind: string) => (await at.api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
const hostOf = async (name: string) => (await list<Vm>('vms')).find(vm => vm.name === name)?.state.hostName

beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  const { hostId } = await at.api.get<Cluster>('/api/v1/cluster')
  for (const name of ['web-1', 'web-2'])
    await taskDone(at.api, await at.api.post('/api/v1/vms', { name, hostId, memoryMiB: 256, start: true }))
})
afterAll(() => bravo?.stop())

it('an affinity rule says how it is violated', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=balancing')
  const card = page.getByRole('region', { name: 'Affinity rules', exact: true })
  await card.getByRole('button', { name: 'Create rule' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name').fill('Web servers')
  const picker = dialog.getByRole('combobox', { name: 'Virtual machines' })
  await picker.focus()
  // The second name is typed right after the first choice, into whatever has the focus.
  for (const name of ['web-1', 'web-2']) {
    await page.keyboard.type(name)
    await page.getByRole('option', { name }).click()
  }
  await dialog.getByRole('button', { name: 'Remove web-2' }).waitFor()
  expect(await picker.inputValue()).toBe('')
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('a new affinity rule')
  await dialog.getByRole('button', { name: 'Create' }).click()
  await card.getByText('web-1 and web-2 are on the same host: alpha. Migrate them to different hosts.').waitFor()
  await at.visitor.screenshot('a violated affinity rule')
})

it('a recommended move is applied, and fulfils the rule', async () => {
  const { page } = at.visitor
  const card = page.getByRole('region', { name: 'Load balancing' })
  await card.getByRole('radio', { name: /^Recommendations/ }).click()
  const apply = card.getByRole('button', { name: /^Apply: migrate web-\d to bravo/ })
  await apply.waitFor()
  await page.getByRole('link', { name: /^Cluster 1 recommended/ }).waitFor()
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('a recommended move')
  await apply.click()
  const isApart = async () => (await hostOf('web-1')) !== (await hostOf('web-2'))
  await until('they are apart', isApart)
  await page.getByRole('row', { name: /^Web servers .*Satisfied/ }).waitFor()
  await card.getByText('No recommendations: the hosts are balanced.').waitFor()
})

it('a new VM gets the host and the pool that the form shows', async () => {
  const { page } = at.visitor
  await nameInWizard(page, 'placed')
  await page.getByRole('radio', { name: /^No media/ }).check()
  const shown = (term: string) => page.locator(`dt:text-is("${term}") + dd`).textContent()
  const pool = page.getByLabel('Pool', { exact: true })
  await expect.poll(() => pool.locator('option:checked').textContent()).toBe('Automatic: local storage of its host')
  expect(await shown('Runs on')).toBe('Automatic')

  const poolId = (await list<Pool>('pools')).find(({ name }) => name === 'local-bravo')?.id ?? ''
  await pool.selectOption(poolId)
  await page.getByText('It runs on bravo, the only host with the pool local on bravo.').waitFor()
  expect([await shown('Runs on'), await shown('Pool')]).toEqual(['bravo', 'local on bravo'])
  const networks = await page.getByLabel('Network of adapter 1').locator('option').allInnerTexts()
  expect(networks.map(text => text.split(' (')[0]).sort()).toEqual(['nat on bravo', 'uplink'])
  await at.visitor.screenshot('the host and the pool of a new VM')

  await page.getByLabel('Host', { exact: true }).selectOption((await at.hostNamed('alpha')).id)
  expect([await shown('Runs on'), await shown('Pool')]).toEqual(['alpha', 'local on alpha'])
  await page.getByLabel('Host', { exact: true }).selectOption({ label: 'Automatic: least loaded host' })
  await pool.selectOption(poolId)
  await page.getByRole('button', { name: 'Create only' }).click()
  const poolOfDisk = async () => (await list<Volume>('volumes'))[0]?.config.poolId
  await expect.poll(poolOfDisk).toBe(poolId)
  await expect.poll(() => hostOf('placed')).toBe('bravo')
})

it('before a maintenance, the dialog says how many VMs are shut down, and offers to copy their disks', async () => {
  const { page } = at.visitor
  // The rule now keeps the other host from taking it, unless that is the only one.
  const { hostId } = await at.api.get<Cluster>('/api/v1/cluster')
  const disks = [{ sizeGiB: 1 }]
  for (const name of ['local-1', 'local-2'])
    await taskDone(at.api, await at.api.post('/api/v1/vms', { name, hostId, memoryMiB: 256, disks, start: true }))
  await page.goto(`/hosts/${hostId}`)
  const checked = Promise.withResolvers<void>()
  await page.route('**/maintenance?*', route => checked.promise.then(() => route.continue()), { times: 1 })
  const open = () => page.getByRole('button', { name: 'Maintenance', exact: true }).click()
  await open()
  const dialog = page.getByRole('alertdialog')
  const enter = dialog.getByRole('button', { name: 'Enter maintenance mode', exact: true })
  expect(await enter.isDisabled()).toBe(true)
  checked.resolve()
  await dialog.getByText('1 VM is live migrated').waitFor()
  expect(await dialog.getByRole('listitem').allInnerTexts()).toEqual([
    expect.stringMatching(/^1 VM is live migrated\s+web-. \(to bravo\)$/),
    expect.stringMatching(/^2 VMs are shut down until the host exits maintenance mode\s+local-1, local-2$/),
    expect.stringMatching(/^Disks are on local storage\.\s+local-1 .*, local-2 /),
  ])
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('what a maintenance means')
  await dialog.getByRole('button', { name: 'Shut down 2 VMs and enter maintenance mode' }).click()
  await dialog.getByText('On bravo', { exact: true }).waitFor()
  await at.visitor.screenshot('the progress of a maintenance')
  await dialog.getByRole('button', { name: 'Done' }).click()
  await page.getByText(/Shut down for maintenance: local-., local-./).waitFor()
  await expect.poll(() => Promise.all(['web-1', 'web-2', 'local-1'].map(hostOf))).toEqual(['bravo', 'bravo', 'alpha'])
  await page.getByRole('button', { name: 'Exit maintenance mode' }).click()
  await page.getByRole('checkbox', { name: /^Migrate evacuated VMs back/ }).uncheck()
  await page.getByRole('dialog').getByRole('button', { name: 'Exit maintenance mode' }).click()
  const running = async () => (await list<Vm>('vms')).filter(({ state }) => state.power === 'running').length
  await until('they run again', async () => (await running()) === 4)

  await open()
  await dialog.getByRole('checkbox', { name: /^Copy local disks/ }).check()
  await dialog.getByText('2 VMs are live migrated').waitFor()
  await dialog.getByText(/^local-. \(to local on bravo\), local-. \(to local on bravo\)$/).waitFor()
  await at.visitor.screenshot('a maintenance that copies disks')
  await enter.click()
  await dialog.getByRole('button', { name: 'Done' }).click()
  await page.getByText('This host is in maintenance mode').waitFor()
  await expect.poll(() => Promise.all([hostOf('local-1'), hostOf('local-2'), running()])).toEqual(['bravo', 'bravo', 4])
})

it('a cluster network shows its paths, and names the hosts that it does not connect', async () => {
  const { page } = at.visitor
  const dialog = page.getByRole('dialog')
  await page.goto('/host-networks')
  await page.getByRole('button', { name: 'Create host network' }).click()
  await dialog.getByLabel('Name').fill('ring')
  await dialog.getByRole('checkbox', { name: /^Cluster/ }).check()
  await dialog.getByLabel('Subnet', { exact: true }).fill('10.50.0.0/24')
  // The simulated switch port of this address lacks the VLAN.
  await dialog.getByLabel('First address').fill('10.50.0.98')
  await dialog.getByLabel('Last address').fill('10.50.0.120')
  await dialog.getByRole('button', { name: 'Assign from range' }).click()
  await dialog.getByRole('button', { name: 'Apply' }).click()
  await page.getByRole('button', { name: 'Confirm change' }).click()
  await page.getByText('Check the cables, switch ports and VLANs between alpha and bravo.').waitFor()
  await page.getByRole('row', { name: 'bravo Active: cluster Down' }).scrollIntoViewIfNeeded()
  await at.visitor.screenshot('the paths of a cluster network')
  expect(await at.visitor.accessibilityFindings()).toEqual([])
})

it('a page opens at its top', async () => {
  const { page } = at.visitor
  await page.setViewportSize({ width: 1360, height: 400 })
  await page.goto('/cluster?tab=balancing')
  const openDashboard = async () => {
    await page.getByRole('link', { name: 'Dashboard', exact: true }).click()
    await page.getByRole('heading', { name: 'Dashboard' }).waitFor()
  }
  // The first time, it is too short to be scrolled while it loads.
  await openDashboard()
  await page.goBack()
  await page.getByRole('region', { name: 'Migration limits' }).scrollIntoViewIfNeeded()
  const scrolled = () => page.evaluate<number>(`document.querySelector('main').scrollTop`)
  expect(await scrolled()).toBeGreaterThan(0)
  await openDashboard()
  expect(await scrolled()).toBe(0)
})

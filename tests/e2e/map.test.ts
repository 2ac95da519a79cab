import { afterAll, beforeAll, expect, it } from 'vitest'
import type { FailurePreview } from '../../mgmt/src/cluster/map/map.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Visitor } from '../lib/browser.ts'
import { confirmInBrowser } from '../lib/flows.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** Two hosts with 128 GiB each and high availability. Only alpha votes. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
let bravoId: string

const vms = async () => (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items
const host = (name: string, { page }: Visitor = at.visitor) => page.getByRole('region', { name: `Host ${name}` })
const tile = (hostName: string, label: string, visitor = at.visitor) =>
  host(hostName, visitor).getByRole('link', { name: new RegExp(`^${label.replace(': ', ': (.*, )?')}`) })

beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  bravoId = (await at.hostNamed('bravo')).id
  const alphaId = (await at.hostNamed('alpha')).id
  await at.api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: true })
  await at.api.change('PUT', '/api/v1/settings/memory', { limitPercent: null })
  // alpha has memory for db or for erp, but not for both.
  for (const [name, hostId, memoryGiB, more] of [
    ['mail', alphaId, 64, {}],
    ['db', bravoId, 48, { startOrder: { position: 1 } }],
    ['erp', bravoId, 24, { startOrder: { position: 2 } }],
    ['archive', bravoId, 12, { disks: [{ sizeGiB: 1 }] }],
  ] as const) {
    const vm = { name, hostId, memoryMiB: memoryGiB * 1024, disks: [], nics: [] }
    await taskDone(at.api, await at.api.post('/api/v1/vms', { ...vm, ...more }))
    // A host starts protected VMs once it has its lease, a moment after high availability was enabled.
    const start = `/api/v1/vms/${name}/actions/start`
    await until(`${name} may start`, async () => (await at.api.call('POST', `${start}?dryRun=true`)).status === 200)
    await taskDone(at.api, await at.api.post(start))
  }
  const isReady = ({ state }: Vm) => state.power === 'running' && state.taskId === null && state.highAvailability
  await until('all run', async () => (await vms()).filter(isReady).length === 4)
})
afterAll(() => bravo?.stop())

it('shows a verdict, and each VM on its host with an area that follows its memory', async () => {
  const { page } = at.visitor
  await page.goto('/')
  const status = page.getByRole('region', { name: 'Status', exact: true })
  await status.getByRole('heading', { name: 'Needs attention' }).waitFor()
  await status.getByRole('link', { name: 'Not enough memory for a failover' }).waitFor()
  await status.getByRole('link', { name: '1 of 4 running VMs protected' }).waitFor()
  const area = async (hostName: string, name: string) => {
    const box = await tile(hostName, `${name}:`).boundingBox()
    return (box?.width ?? 0) * (box?.height ?? 0)
  }
  expect((await area('alpha', 'mail')) / (await area('bravo', 'erp'))).toBeCloseTo(64 / 24, 0)
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('map')

  await page.getByLabel('Colour by').selectOption('protection')
  await tile('bravo', 'archive: Not protected').waitFor()
  await tile('bravo', 'db: Protected').waitFor()
  await tile('alpha', 'mail: Not protected').waitFor()
  await page.getByLabel('Find on the map').fill(' ERP')
  await tile('bravo', 'db: No match').waitFor()
  await tile('bravo', 'erp: Not protected').click()
  await page.getByRole('heading', { level: 1, name: 'erp' }).waitFor()
})

it('previews the failure of a host', async () => {
  const { page } = at.visitor
  const outcomes = async () => {
    const preview = await at.api.get<FailurePreview>(`/api/v1/cluster/members/${bravoId}/failure-preview`)
    return preview.vms.map(({ name, outcome }) => `${name} ${outcome}`).join(', ')
  }
  await until('the lease lists both VMs', async () => (await outcomes()) === 'db restarts, erp stops, archive stops')
  await page.goto('/')
  await page.getByRole('button', { name: 'bravo: What if it fails?' }).click()
  const summary = page.getByRole('region', { name: 'Failure preview' })
  await summary.getByText('1 VM restarts on another host, 2 VMs stay down. The cluster keeps quorum.').waitFor()
  await summary.getByText('No host can take it: alpha has 15 GiB of memory free, but 24 GiB are needed.').waitFor()
  await summary.getByText(/^archive: The volume .* is only available on its current host/).waitFor()
  await tile('alpha', 'db: Restarts here').waitFor()
  await tile('bravo', 'erp: Stays down').waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('map what if')

  await page.getByRole('button', { name: 'alpha: What if it fails?' }).click()
  await summary.getByText('1 VM stays down, 2 VMs on other hosts are paused. The cluster loses quorum').waitFor()
  await summary.getByRole('button', { name: 'Close preview' }).click()
  await tile('bravo', 'db: (Idle|Active|Busy|Slow|Very slow)').waitFor()
})

it('migrates a VM that is dragged to another host', async () => {
  const { page } = at.visitor
  await page.goto('/')
  // These push the map down when they arrive.
  const region = (name: string) => page.getByRole('region', { name, exact: true })
  await region('Status').getByRole('link', { name: 'Not enough memory for a failover' }).waitFor()
  await region('Alerts').getByRole('link', { name: 'Insufficient failover capacity' }).waitFor()
  await tile('bravo', 'erp:').hover()
  await page.getByRole('region', { name: 'Details of erp' }).getByText('24 GiB').waitFor()
  await page.mouse.down()
  await host('bravo').getByRole('heading').hover()
  // The target only exists during the drag.
  await host('alpha').locator('.border-accent').hover()
  await host('alpha').getByText('Migrate erp to alpha').waitFor()
  await page.mouse.up()
  const dialog = page.getByRole('dialog', { name: 'Migrate erp' })
  await dialog.getByRole('radio', { name: /^alpha/, checked: true }).waitFor({ state: 'attached' })
  await dialog.getByRole('button', { name: /^Migrate/, disabled: false }).click()
  const isThere = ({ name, state }: Vm) => name === 'erp' && state.hostName === 'alpha' && state.taskId === null
  await until('erp is on alpha', async () => (await vms()).some(isThere))
  await page.keyboard.press('Escape')
  await tile('alpha', 'erp:').waitFor()
})

it('opens the migration by keyboard', async () => {
  const { page } = at.visitor
  await page.goto('/')
  await page.getByRole('button', { name: 'bravo: What if it fails?' }).focus()
  await page.keyboard.press('Tab')
  await page.keyboard.press('ArrowRight')
  await page.getByRole('region', { name: 'Details of archive' }).waitFor()
  await page.keyboard.press('m')
  await page.getByRole('dialog', { name: 'Migrate archive' }).waitFor()
})

it('offers the actions of a VM on a right click', async () => {
  const { page } = at.visitor
  await page.goto('/')
  await tile('alpha', 'mail:').click({ button: 'right' })
  await page.getByRole('menu', { name: 'Actions for mail' }).getByRole('menuitem', { name: 'Pause' }).click()
  await confirmInBrowser(page, 'Pause')
  await tile('alpha', 'mail: Paused').waitFor()
  await page.getByRole('link', { name: '1 VM is paused' }).click()
  await page.getByRole('table', { name: 'Virtual machines' }).getByRole('link', { name: 'mail' }).waitFor()
})

it('fits a phone, where a tap offers the migration', async () => {
  const phone = await at.open({ viewport: { width: 390, height: 844 }, touch: true })
  const { page } = phone
  await phone.login(PASSWORD)
  await tile('bravo', 'db:', phone).tap()
  const details = page.getByRole('region', { name: 'Details of db' })
  await details.waitFor()
  await phone.screenshot('map on a phone')
  expect(await phone.sidewaysOverflow()).toBe(0)
  await details.getByRole('button', { name: 'Migrate…' }).tap()
  await page.getByRole('dialog', { name: 'Migrate db' }).waitFor()
  expect(phone.problems).toEqual([])
  await phone.close()
})

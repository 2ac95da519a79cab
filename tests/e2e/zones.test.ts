import { afterAll, beforeAll, expect, it } from 'vitest'
import { SimService } from '../lib/service.ts'
import { fixture } from './fixture.ts'

/** Two hosts with high availability. Only alpha votes. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
const PATH = '/api/v1/cluster/high-availability'
const SOON = { timeout: 60_000 }
let bravo: SimService

beforeAll(async () => {
  bravo = await SimService.start({ seed: 0, host: 'bravo' })
  await at.addHost(bravo)
  await at.api.change('PATCH', PATH, { enabled: true })
  const hostId = (await at.hostNamed('bravo')).id
  await at.api.post('/api/v1/vms', { name: 'db', hostId, memoryMiB: 8192, disks: [], nics: [], start: true })
})
afterAll(() => bravo?.stop())

it('puts hosts into zones, and warns of the one that has the quorum', async () => {
  const { page } = at.visitor
  await page.goto('/cluster')
  for (const [name, zone] of Object.entries({ alpha: 'room-a', bravo: ' room b' })) {
    await page.getByRole('button', { name: `Set zone of ${name}` }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('Zone').fill(zone)
    await dialog.getByRole('button', { name: 'Save' }).click()
    await dialog.waitFor({ state: 'detached' })
  }
  await page.getByText('If the zone room-a fails, the cluster loses quorum.').waitFor()
  await at.visitor.screenshot('zones members')
})

it('shows the zones on the map, and previews the failure of one', async () => {
  const { page } = at.visitor
  const preview = () => at.api.get('/api/v1/cluster/zones/room-b/failure-preview')
  await expect.poll(preview, SOON).toMatchObject({ vms: [{ outcome: 'restarts' }] })
  await page.goto('/')
  await page.getByRole('button', { name: 'Zone room-b: What if it fails?' }).click()
  await page.getByText('If the zone room-b fails: 1 VM restarts on another host.').waitFor()
  await page
    .getByRole('region', { name: 'Zone room-a' })
    .getByRole('link', { name: /^db: .*Restarts here/ })
    .waitFor()
  await page.getByText('The cluster would not survive the loss of the zone room-a').first().waitFor()
  expect(await at.visitor.findingsInBothThemes()).toEqual([])
  await at.visitor.screenshot('zones map')
})

it('keeps VMs in a zone with an affinity rule', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=balancing')
  await page.getByRole('button', { name: 'Create rule' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name', { exact: true }).fill('Near the office')
  await dialog.getByText('Apply to zones instead of hosts').click()
  await dialog.getByText('Keep on hosts').click()
  await dialog.getByRole('combobox', { name: 'Virtual machines' }).fill('db')
  await page.getByRole('option', { name: 'db' }).click()
  await page.keyboard.press('Tab')
  await dialog.getByText('All hosts of room-a').click()
  await dialog.getByRole('button', { name: 'Create', exact: true }).click()
  await page.getByText('db is on bravo. Migrate to alpha.').waitFor()
})

it('changes the response to lost storage, which other changes keep', async () => {
  const { page } = at.visitor
  await page.goto('/cluster?tab=availability')
  await page.getByLabel('If a host loses a shared pool').selectOption('aggressive')
  await expect.poll(() => at.api.get(PATH), SOON).toMatchObject({ lostStorage: 'aggressive' })
  await at.visitor.screenshot('zones availability')
  expect(await at.api.change('PATCH', PATH, { enabled: false })).toMatchObject({ lostStorage: 'aggressive' })
})

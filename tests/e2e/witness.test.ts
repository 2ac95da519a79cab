import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster, JoinCode } from '../../mgmt/src/cluster/cluster.schema.ts'
import { actOnRow, nameInWizard } from '../lib/flows.ts'
import { SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

/** Two hosts get a witness. The browser is on the page of the first. */
const at = fixture({ setUp: true, seed: 0, host: 'alpha' })
let bravo: SimService
let charlie: SimService
beforeAll(async () => {
  bravo = await SimService.start({ seed: 1, host: 'bravo' })
  charlie = await SimService.start({ seed: 0, host: 'charlie' })
  await at.addHost(bravo)
})
afterAll(async () => {
  await Promise.all([bravo?.stop(), charlie?.stop()])
})

const roleOf = async (name: string) =>
  (await at.api.get<Cluster>('/api/v1/cluster')).members.find(member => member.name === name)?.role

it('a cluster of two hosts recommends a witness, and previews its addition', async () => {
  const { page } = at.visitor
  await page.goto('/cluster')
  await page.getByText('A cluster of two hosts needs a witness').waitFor()
  await at.visitor.screenshot('a witness is recommended')
  await page.getByRole('button', { name: 'Add witness' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Address').fill(new URL(charlie.url).host)
  await dialog.getByLabel('Code').fill(charlie.setupCode)
  expect(await at.visitor.accessibilityFindings()).toEqual([])
  await at.visitor.screenshot('a witness is added')
  await dialog.getByRole('button', { name: 'Continue' }).click()
  await dialog.getByText('The host becomes a witness').waitFor()
})

it('a witness joins from its setup page, and is not offered for VMs', async () => {
  const { code } = await at.api.post<JoinCode>('/api/v1/cluster/code')
  const there = await at.open({ url: charlie.url })
  await there.page.goto('/')
  await there.page.getByRole('button', { name: 'Join a cluster instead' }).click()
  await there.page.getByLabel('Setup code of this host').fill(charlie.setupCode)
  await there.page.getByLabel('Address of a host in the cluster').fill(new URL(at.service.url).host)
  await there.page.getByLabel('Join code of the cluster').fill(code)
  await there.page.getByRole('radio', { name: /^Witness/ }).check()
  await there.screenshot('a witness joins from its setup page')
  await there.page.getByRole('button', { name: 'Join the cluster' }).click()
  await there.page.waitForURL(/\/login$/)
  await at.whenOnline(3)

  const { page } = at.visitor
  await page.goto('/cluster')
  await page.getByRole('row', { name: /charlie.*Witness.*Yes/ }).waitFor()
  await page.getByText('The cluster keeps quorum if any one host fails.').waitFor()
  expect(await page.getByRole('button', { name: 'Add witness' }).count()).toBe(0)
  await at.visitor.screenshot('two hosts and a witness')
  await nameInWizard(page, 'web')
  const options = () => page.getByLabel('Host', { exact: true }).locator('option').allTextContents()
  await expect.poll(async () => (await options()).slice(2).map(text => text.split(' ')[0])).toEqual(['alpha', 'bravo'])
})

it('high availability lists the hosts that run VMs', async () => {
  const { page } = at.visitor
  await at.api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: true })
  await page.goto('/cluster?tab=availability')
  const names = page.getByRole('region', { name: 'Protected hosts, table' }).locator('tbody td:first-child')
  await expect.poll(() => names.allTextContents()).toEqual(['alpha', 'bravo'])
  await at.api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: false })
})

it('a Ceph pool on both hosts gets a monitor on the witness', async () => {
  const { page } = at.visitor
  await page.goto('/pools')
  await page.getByRole('button', { name: 'Create pool' }).click()
  const dialog = page.getByRole('dialog', { name: 'Create storage pool' })
  await dialog.getByRole('radio', { name: /Ceph/ }).check()
  const choose = (host: string, index: number) =>
    dialog
      .getByRole('group', { name: `Disks of ${host}` })
      .getByRole('checkbox')
      .nth(index)
      .check()
  const copies = () => dialog.getByLabel('Copies', { exact: true }).locator('option:checked').textContent()
  // Simulated hosts have the same disks.
  await choose('alpha', 0)
  await choose('bravo', 1)
  await expect.poll(copies).toMatch(/^2: [\d.]+\s[GT]iB usable, survives the failure of a host$/)
  await choose('alpha', 2)
  await choose('bravo', 3)
  await expect.poll(copies).toMatch(/^4: .* of a host$/)
  await dialog.getByLabel('Name').fill('mirror')
  await dialog.getByText('The witness charlie gets a monitor').scrollIntoViewIfNeeded()
  await at.visitor.screenshot('a Ceph pool on two hosts')
  await dialog.getByRole('button', { name: 'Create pool' }).click()
  await page.getByRole('row', { name: 'mirror' }).getByText('Online').first().waitFor()
  await actOnRow(page, 'mirror', 'Health and disks…')
  await page.getByText(/4 copies of all data. 3 of 3 monitors.* of a host/).waitFor()
  await page.getByRole('row', { name: /charlie Witness Yes/ }).waitFor()
  await at.visitor.screenshot('the health of a Ceph pool on two hosts')
})

it('the role of a host is changed, unless it has VMs', async () => {
  const { page } = at.visitor
  const dialog = page.getByRole('dialog')
  const change = async (name: string, role: RegExp) => {
    await page.goto('/cluster')
    await page.getByRole('button', { name: `Change role of ${name}` }).click()
    await dialog.getByRole('radio', { name: role }).check()
    await dialog.getByRole('button', { name: 'Change role' }).click()
  }
  await change('bravo', /^Witness/)
  await dialog.getByText('A witness must be empty, and bravo has the VM').waitFor()
  await at.visitor.screenshot('a host with VMs cannot be a witness')
  await change('charlie', /^Compute host/)
  await until('it runs VMs', async () => (await roleOf('charlie')) === 'compute')
})
